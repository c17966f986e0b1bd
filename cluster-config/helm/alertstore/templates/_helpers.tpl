{{- define "alertstore.labels" -}}
app.kubernetes.io/name: alertstore
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* The DNS suffix of every pod. */}}
{{- define "alertstore.domain" -}}
{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The StatefulSets by component, as YAML. A pod's ordinal is its node id. */}}
{{- define "alertstore.sets" -}}
voter: {name: {{ .Release.Name | quote }}, ids: {{ untilStep 1 (add 1 .Values.voters | int) 1 | toJson }}}
{{- if .Values.readReplicas }}
replica: {name: {{ .Release.Name }}-replica, ids: {{ untilStep 101 (add 101 .Values.readReplicas | int) 1 | toJson }}}
{{- end }}
{{- end }}

{{/* An inline TOML value. Helm's toToml writes integers as floats. */}}
{{- define "alertstore.toml" -}}
{{- $parts := list }}
{{- if kindIs "map" . }}
  {{- range $key, $value := . }}{{ $parts = append $parts (printf "%s = %s" $key (include "alertstore.toml" $value)) }}{{ end }}
  {{- printf "{ %s }" (join ", " $parts) }}
{{- else if kindIs "slice" . }}
  {{- range . }}{{ $parts = append $parts (include "alertstore.toml" .) }}{{ end }}
  {{- printf "[%s]" (join ", " $parts) }}
{{- else if kindIs "invalid" . }}
  {{- fail "a value in config is null; leave its key out" }}
{{- else }}
  {{- toJson . }}
{{- end }}
{{- end }}

{{/* The settings that the chart decides, as YAML. Those of one pod are in its environment. */}}
{{- define "alertstore.fixed" -}}
listen: {client: "0.0.0.0:7100", raft: "0.0.0.0:7101", ops: "0.0.0.0:7102"}
cluster:
  initial_members:
    {{- range (include "alertstore.sets" . | fromYaml).voter.ids }}
    - {{ $.Release.Name }}-{{ . }}.{{ include "alertstore.domain" $ }}:7101
    {{- end }}
storage:
  log_directory: /var/lib/alertstore/data/log
  state_directory: /var/lib/alertstore/data/state
  audit_directory: /var/lib/alertstore/audit/log
tls: {cluster_ca: /etc/trust/cluster-ca.pem, token_key: /etc/trust/token.key}
{{- end }}

{{/* Not empty if the installed release has both ready and unready voters. */}}
{{- define "alertstore.lacksVoter" -}}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- $ready := dig "status" "readyReplicas" 0 $set | int }}
{{- if and $ready (lt $ready (min (dig "spec" "replicas" 0 $set) .Values.voters | int)) }}
  {{- /* A server-side apply cannot remove this default, which a release from before 0.4.0 has. */}}
  {{- if dig "spec" "updateStrategy" "rollingUpdate" false $set }}
    {{- $patch := `{"spec": {"updateStrategy": {"type": "RollingUpdate", "rollingUpdate": null}}}` }}
    {{- $command := printf "kubectl -n %s patch statefulset %s -p '%s'" .Release.Namespace .Release.Name $patch }}
    {{- fail (print "a voter is not ready. Repair it, or run this and upgrade again: " $command) }}
  {{- end }}
  {{- true }}
{{- end }}
{{- end }}

{{/* The port of the HTTP/JSON API; empty if that is off. */}}
{{- define "alertstore.httpPort" -}}
{{ dig "listen" "http" "" .Values.config | splitList ":" | last }}
{{- end }}
