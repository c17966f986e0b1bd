apiVersion: v2
name: alertstore
description: A replicated store of police and border alerts
version: 0.6.0
appVersion: 0.6.0
# For the start ordinal of a StatefulSet.
kubeVersion: ">=1.31.0-0"
