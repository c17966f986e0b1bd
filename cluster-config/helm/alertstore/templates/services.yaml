apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  labels: {{- include "alertstore.labels" $ | nindent 4 }}
spec:
  clusterIP: None
  # Nodes must find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: {{- include "alertstore.labels" . | nindent 4 }}
  ports:
    - {name: client, port: 7100}
    - {name: raft, port: 7101}
