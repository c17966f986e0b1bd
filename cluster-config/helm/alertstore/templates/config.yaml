{{- if not (.Values.config.backup | default dict).store }}
{{- fail "set config.backup.store, or set it to none to run without backups and an audit archive" }}
{{- end }}
{{- range $key, $store := pick (.Values.config.backup | default dict) "store" "audit_store" }}
{{- if not (regexMatch "^(s3://|azure://|none$)" $store) }}{{ fail (printf "config.backup.%s must be s3://BUCKET/PREFIX, or in Azure" $key) }}{{ end }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "alertstore.labels" $ | nindent 4 }}
data:
  node.toml: |
    {{- range $name, $section := mergeOverwrite (include "alertstore.fixed" . | fromYaml) .Values.config }}
    [{{ $name }}]
    {{- range $key, $value := $section }}
    {{ $key }} = {{ include "alertstore.toml" $value }}
    {{- end }}
    {{- end }}
