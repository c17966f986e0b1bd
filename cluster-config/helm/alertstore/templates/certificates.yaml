{{- $settings := .Values.tls.certManager }}
{{- if $settings.issuerRef }}
{{- range $set := include "alertstore.sets" . | fromYaml }}
{{- range $set.ids }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $set.name }}-{{ . }}
  labels: {{- include "alertstore.labels" $ | nindent 4 }}
spec:
  secretName: {{ $set.name }}-{{ . }}-tls
  issuerRef: {{ toJson $settings.issuerRef }}
  duration: {{ $settings.duration }}
  commonName: {{ $set.name }}-{{ . }}
  subject:
    countries: [{{ quote $settings.country }}]
    organizations: [{{ quote $settings.organisation }}]
    organizationalUnits: [node]
  uris: ["alertstore:node:{{ . }}"]
  dnsNames:
    - {{ $set.name }}-{{ . }}.{{ include "alertstore.domain" $ }}
    {{- if ($.Values.clientService).enabled }}
    - {{ $.Release.Name }}.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}
    {{- end }}
    {{- range $settings.extraDnsNames }}
    - {{ quote . }}
    {{- end }}
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always}
{{- end }}
{{- end }}
{{- end }}
