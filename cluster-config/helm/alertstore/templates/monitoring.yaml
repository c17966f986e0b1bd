{{- if .Values.monitoring.enabled }}
{{- $labels := merge (include "alertstore.labels" . | fromYaml) .Values.monitoring.labels | toJson }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{ $labels }}
spec:
  selector:
    matchLabels: {{- include "alertstore.labels" . | nindent 6 }}
  podMetricsEndpoints:
    - port: ops
      interval: 15s
      # The rules need this job name, and an instance that outlasts a pod's address.
      relabelings:
        - {targetLabel: job, replacement: alertstore}
        - {targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ .Release.Name }}
  labels: {{ $labels }}
spec: {{- .Files.Get "prometheus-rules.yml" | nindent 2 }}
{{- end }}
