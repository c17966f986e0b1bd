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
  replicas: {{ len $set.ids }}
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
      labels: {{- $labels | nindent 8 }}
      annotations:
        # A node reloads the section tls by itself. The others need a restart.
        checksum/config: {{ list (omit $.Values.config "tls") $.Values.voters | toJson | sha256sum | quote }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ $.Values.stopTimeoutSeconds | default 3600 | int }}
      imagePullSecrets: {{ toJson $.Values.image.pullSecrets }}
      nodeSelector: {{ toJson $.Values.nodeSelector }}
      tolerations: {{ toJson $.Values.tolerations }}
      priorityClassName: {{ quote $.Values.priorityClassName }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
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
          image: {{ $.Values.image.repository }}:{{ $.Values.image.tag | default $.Chart.AppVersion }}
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          env:
            - {name: ALERTD_CONFIG, value: /etc/alertstore/node.toml}
            - {name: ALERTD_REJOIN, value: {{ quote $.Values.rejoin }}}
            - {name: ALERTD_WAIT_TO_STOP, value: "true"}
            - name: ALERTD__NODE__NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: ALERTD__NODE__ID
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            - name: ALERTD__NODE__DATA_CENTRE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            - {name: ALERTD__ADVERTISE__CLIENT, value: "$(ALERTD__NODE__NAME).{{ include "alertstore.domain" $ }}:7100"}
            - {name: ALERTD__ADVERTISE__RAFT, value: "$(ALERTD__NODE__NAME).{{ include "alertstore.domain" $ }}:7101"}
            - {name: ALERTD__TLS__CERTIFICATE, value: "/etc/identity/$(ALERTD__NODE__NAME).crt"}
            - {name: ALERTD__TLS__KEY, value: "/etc/identity/$(ALERTD__NODE__NAME).key"}
            {{- range $.Values.env }}
            - {{ toJson . }}
            {{- end }}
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
          resources: {{ toJson $.Values.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - {name: data, mountPath: /var/lib/alertstore/data}
            - {name: audit, mountPath: /var/lib/alertstore/audit}
            - {name: config, mountPath: /etc/alertstore, readOnly: true}
            - {name: identity, mountPath: /etc/identity, readOnly: true}
            - {name: trust, mountPath: /etc/trust, readOnly: true}
            {{- if $.Values.backupSecret }}
            - {name: backup, mountPath: /etc/backup, readOnly: true}
            {{- end }}
      volumes:
        - name: config
          configMap: {name: {{ $.Release.Name }}}
        - name: trust
          secret: {secretName: {{ $.Values.tls.trustSecret | default (printf "%s-trust" $.Release.Name) }}, defaultMode: 0440}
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
        {{- with $.Values.backupSecret }}
        - name: backup
          secret: {secretName: {{ . }}, defaultMode: 0440}
        {{- end }}
  volumeClaimTemplates:
    {{- range $name, $volume := $.Values.volumes }}
    - metadata: {name: {{ $name }}}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: {{ $volume.size }}}}
        {{- with $volume.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
    {{- end }}
{{- end }}
