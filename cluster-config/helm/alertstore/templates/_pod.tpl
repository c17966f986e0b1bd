{{/* The parts that the nodes and the repair Job share. */}}

{{- define "alertstore.account" -}}
{{- with .Values.serviceAccount }}{{ .name | default (.create | empty | ternary "" $.Release.Name) }}{{ end }}
{{- end }}

{{- define "alertstore.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
imagePullSecrets: {{ toJson $.Values.image.pullSecrets }}
nodeSelector: {{ toJson $.Values.nodeSelector }}
tolerations: {{ toJson $.Values.tolerations }}
priorityClassName: {{ quote $.Values.priorityClassName }}
{{- with $.Values.affinity }}
affinity: {{ toJson . }}
{{- end }}
{{- with include "alertstore.account" $ }}
serviceAccountName: {{ . }}
{{- end }}
{{- /* `helm upgrade --reuse-values` from 0.3.0 lacks this value. */}}
{{- $user := dict "runAsUser" 65532 "runAsGroup" 65532 "fsGroup" 65532 "fsGroupChangePolicy" "OnRootMismatch" }}
{{- $strict := dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault") }}
securityContext: {{ mergeOverwrite $strict ($.Values.podSecurityContext | default $user) | toJson }}
{{- end }}

{{- define "alertstore.container" -}}
{{- $version := print ":" ($.Values.image.tag | default $.Chart.AppVersion) }}
{{- with $.Values.image.digest }}{{ $version = print "@" . }}{{ end -}}
image: {{ $.Values.image.repository }}{{ $version }}
imagePullPolicy: {{ $.Values.image.pullPolicy }}
resources: {{ toJson $.Values.resources }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
terminationMessagePolicy: FallbackToLogsOnError
{{- end }}

{{- define "alertstore.env" -}}
- {name: ALERTD_CONFIG, value: /etc/alertstore/node.toml}
- {name: ALERTD__ADVERTISE__CLIENT, value: "$(ALERTD__NODE__NAME).{{ include "alertstore.domain" $ }}:7100"}
- {name: ALERTD__ADVERTISE__RAFT, value: "$(ALERTD__NODE__NAME).{{ include "alertstore.domain" $ }}:7101"}
- {name: ALERTD__TLS__CERTIFICATE, value: "/etc/identity/$(ALERTD__NODE__NAME).crt"}
- {name: ALERTD__TLS__KEY, value: "/etc/identity/$(ALERTD__NODE__NAME).key"}
{{- range $name, $value := $.Values.variables }}
- {name: {{ $name }}, value: {{ quote $value }}}
{{- end }}
{{- range $.Values.env }}
- {{ toJson . }}
{{- end }}
{{- end }}

{{- define "alertstore.mounts" -}}
- {name: config, mountPath: /etc/alertstore, readOnly: true}
- {name: identity, mountPath: /etc/identity, readOnly: true}
- {name: trust, mountPath: /etc/trust, readOnly: true}
{{- if $.Values.backupSecret }}
- {name: backup, mountPath: /etc/backup, readOnly: true}
{{- end }}
{{- end }}

{{- define "alertstore.volumes" -}}
- name: config
  configMap: {name: {{ $.Release.Name }}}
- name: trust
  secret: {secretName: {{ $.Values.tls.trustSecret | default (printf "%s-trust" $.Release.Name) }}, defaultMode: 0440}
{{- with $.Values.backupSecret }}
- name: backup
  secret: {secretName: {{ . }}, defaultMode: 0440}
{{- end }}
{{- end }}

{{- define "alertstore.claim" -}}
accessModes: [ReadWriteOnce]
resources: {requests: {storage: {{ .size }}}}
{{- with .storageClass }}
storageClassName: {{ . }}
{{- end }}
{{- end }}
