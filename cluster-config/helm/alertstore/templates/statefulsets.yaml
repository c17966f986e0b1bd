{{- range $component, $set := include "alertstore.sets" . | fromYaml }}
{{- $labels := printf "%s\napp.kubernetes.io/component: %s" (include "alertstore.labels" $) $component }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $set.name }}
  labels: {{- $labels | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- $labels | nindent 6 }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $set.name }}
  labels: {{- $labels | nindent 4 }}
spec:
  serviceName: {{ $.Release.Name }}-nodes
  replicas: {{ $.Values.stopped | empty | ternary (len $set.ids) 0 }}
  ordinals: {start: {{ first $set.ids }}}
  # The cluster forms only when all voters run.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  {{- if and (eq $component "voter") (include "alertstore.lacksVoter" $) }}
  # A rolling update ignores the disruption budget, and would stop a ready voter first.
  updateStrategy: {type: OnDelete}
  {{- else }}
  updateStrategy: {type: RollingUpdate}
  {{- end }}
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata:
      labels: {{ merge (fromYaml $labels) ($.Values.podLabels | default dict) | toJson }}
      annotations:
        {{- with $.Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
        # A node reloads the section tls by itself. The others need a restart.
        checksum/config: {{ list (omit $.Values.config "tls") $.Values.voters | toJson | sha256sum | quote }}
    spec:
      {{- include "alertstore.pod" $ | nindent 6 }}
      terminationGracePeriodSeconds: {{ $.Values.stopTimeoutSeconds | default 3600 | int }}
      topologySpreadConstraints:
        {{- if gt (int $.Values.zones.minimum) 1 }}
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          minDomains: {{ $.Values.zones.minimum }}
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {{- $labels | nindent 14 }}
        {{- end }}
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- $labels | nindent 14 }}
      containers:
        - name: alertd
          {{- include "alertstore.container" $ | nindent 10 }}
          env:
            - {name: ALERTD_REJOIN, value: {{ quote $.Values.rejoin }}}
            - {name: ALERTD_WAIT_TO_STOP, value: "true"}
            - name: ALERTD__NODE__NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: ALERTD__NODE__ID
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            - name: ALERTD__NODE__DATA_CENTRE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            {{- include "alertstore.env" $ | nindent 12 }}
          ports:
            - {name: client, containerPort: 7100}
            - {name: raft, containerPort: 7101}
            - {name: ops, containerPort: 7102}
          # The ops port opens before the data does, so a long migration passes this probe.
          livenessProbe:
            httpGet: {path: /livez, port: ops}
            timeoutSeconds: 5
            failureThreshold: 6
            terminationGracePeriodSeconds: 90
          readinessProbe:
            httpGet: {path: /readyz, port: ops}
            periodSeconds: 2
            timeoutSeconds: 2
          volumeMounts:
            - {name: data, mountPath: /var/lib/alertstore/data}
            - {name: audit, mountPath: /var/lib/alertstore/audit}
            {{- include "alertstore.mounts" $ | nindent 12 }}
      volumes:
        {{- include "alertstore.volumes" $ | nindent 8 }}
        # The pods of a StatefulSet cannot mount different secrets.
        - name: identity
          projected:
            defaultMode: 0440
            sources:
              {{- range $set.ids }}
              - secret:
                  name: {{ $set.name }}-{{ . }}-tls
                  # One missing secret must not keep the other pods from starting.
                  optional: true
                  items:
                    - {key: tls.crt, path: {{ $set.name }}-{{ . }}.crt}
                    - {key: tls.key, path: {{ $set.name }}-{{ . }}.key}
              {{- end }}
  volumeClaimTemplates:
    {{- range $name, $volume := $.Values.volumes }}
    - metadata: {name: {{ $name }}}
      spec:
        {{- include "alertstore.claim" $volume | nindent 8 }}
    {{- end }}
{{- end }}
