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
{{- if (.Values.clientService).enabled }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "alertstore.labels" $ | nindent 4 }}
  annotations: {{ toJson .Values.clientService.annotations }}
spec:
  {{- with .Values.clientService.spec }}{{ toYaml . | nindent 2 }}{{ end }}
  selector: {{- include "alertstore.labels" . | nindent 4 }}
  {{- if not (.Values.clientService.spec).ports }}
  ports:
    - {name: client, port: 7100}
    {{- with include "alertstore.httpPort" . }}
    - {name: https, port: {{ . }}}
    {{- end }}
  {{- end }}
{{- end }}
