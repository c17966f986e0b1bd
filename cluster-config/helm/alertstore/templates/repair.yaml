{{- if or .Values.stopped (.Values.repair).args }}
# The invalid name makes a rollback to this revision fail before it changes anything.
apiVersion: v1
kind: ConfigMap
metadata:
  name: >-
    That revision stops or repairs the cluster.
    To unlock the release, roll back to the deployed one with --no-hooks
  annotations: {helm.sh/hook: pre-rollback}
{{- end }}
{{- with (.Values.repair).args }}
{{- $claims := $.Values.repair.claims | default dict | deepCopy }}
{{- if not (or $claims $.Values.stopped) }}
  {{- fail "repair needs stopped=true or repair.claims; to end a repair, upgrade without --reuse-values" }}
{{- end }}
{{- $id := $.Values.repair.node | default 1 | int }}
{{- $pod := "" }}
{{- range include "alertstore.sets" $ | fromYaml }}
  {{- if has (float64 $id) .ids }}{{ $pod = printf "%s-%d" .name $id }}{{ end }}
{{- end }}
{{- $pod = required "repair.node is not the id of a pod" $pod }}
{{- range $name, $volume := empty $claims | ternary $.Values.volumes dict }}
{{- $_ := set $claims $name (print $name "-" $pod) }}
{{- $found := lookup "v1" "PersistentVolumeClaim" $.Release.Namespace (get $claims $name) }}
{{- if dig "metadata" "deletionTimestamp" "" $found }}
  {{- fail (print $found.metadata.name " is still being deleted; upgrade with only stopped=true, and wait") }}
{{- else if not $found }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}-{{ $pod }}
  labels: {{- include "alertstore.labels" $ | nindent 4 }}
  # The StatefulSet takes it over.
  annotations: {helm.sh/resource-policy: keep}
spec: {{- include "alertstore.claim" $volume | nindent 2 }}
{{- end }}
{{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $.Release.Name }}-repair-{{ $.Release.Revision }}
  labels: {{- include "alertstore.labels" $ | nindent 4 }}
spec:
  backoffLimit: 0
  template:
    metadata:
      {{- $labels := dict "app.kubernetes.io/name" "alertstore-repair" "app.kubernetes.io/instance" $.Release.Name }}
      labels: {{ merge $labels ($.Values.podLabels | default dict) | toJson }}
      annotations: {{ toJson $.Values.podAnnotations }}
    spec:
      {{- include "alertstore.pod" $ | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: alertd
          {{- include "alertstore.container" $ | nindent 10 }}
          command: [{{ $.Values.repair.command | default "alertd" | quote }}]
          args: {{ toStrings . | toJson }}
          env:
            - {name: ALERTD__NODE__NAME, value: {{ $pod }}}
            - {name: ALERTD__NODE__ID, value: {{ quote $id }}}
            {{- include "alertstore.env" $ | nindent 12 }}
          volumeMounts:
            {{- range $name, $_ := $claims }}
            - {name: {{ $name }}, mountPath: /var/lib/alertstore/{{ $name }}}
            {{- end }}
            {{- include "alertstore.mounts" $ | nindent 12 }}
            {{- if $.Values.repair.secret }}
            - {name: repair, mountPath: /etc/repair, readOnly: true}
            {{- end }}
      volumes:
        {{- include "alertstore.volumes" $ | nindent 8 }}
        {{- range $name, $claim := $claims }}
        - {name: {{ $name }}, persistentVolumeClaim: {claimName: {{ $claim }}}}
        {{- end }}
        - name: identity
          projected:
            defaultMode: 0440
            sources:
              - secret:
                  name: {{ $pod }}-tls
                  items: [{key: tls.crt, path: {{ $pod }}.crt}, {key: tls.key, path: {{ $pod }}.key}]
        {{- with $.Values.repair.secret }}
        - {name: repair, secret: {secretName: {{ . }}, defaultMode: 0440}}
        {{- end }}
{{- end }}
