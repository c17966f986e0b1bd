{{- if (.Values.networkPolicy).enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "alertstore.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "alertstore.labels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # This includes the repair Job, which must see a node that still runs.
    - from: [{podSelector: {matchLabels: {app.kubernetes.io/instance: {{ quote .Release.Name }}}}}]
      ports: [{port: 7101}]
    - from: {{ required "networkPolicy.clients must list the callers" (.Values.networkPolicy.clients | default nil) | toJson }}
      ports: [{port: 7100}{{ with include "alertstore.httpPort" . }}, {port: {{ . }}}{{ end }}]
    {{- with .Values.networkPolicy.monitoring }}
    - from: {{ toJson . }}
      ports: [{port: 7102}]
    {{- end }}
{{- end }}
