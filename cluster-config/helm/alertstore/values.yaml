# See docs/kubernetes.md.

image:
  # Where you have pushed the result of `make image`. Required.
  repository: ""
  # Default: the chart's appVersion.
  tag: ""
  # sha256:..., which replaces the tag.
  digest: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Node ids 1 and up.
voters: 3
# Node ids 101 and up.
readReplicas: 0
# Nodes with an empty or damaged volume join by themselves.
rejoin: true
# A deleted pod keeps running while the quorum needs it, for at most this long.
stopTimeoutSeconds: 3600
clusterDomain: cluster.local

zones:
  # Pods stay pending if there are fewer zones.
  minimum: 3

tls:
  # The secret with cluster-ca.pem, token.key, and the client CAs and CRLs. Default: RELEASE-trust.
  trustSecret: ""
  # Each pod needs a secret POD-tls with tls.crt and tls.key. With an issuer, cert-manager creates them.
  certManager:
    # For example {name: cluster-ca, kind: Issuer}.
    issuerRef: {}
    country: GB
    organisation: home-office
    duration: 2160h
    # Names that every certificate gets, such as that of a load balancer.
    extraDnsNames: []

# The sections of node.toml. The trust secret is at /etc/trust, and the backup secret at /etc/backup.
config:
  node:
    cluster_id: uk-alerts
    # For pods without the label topology.kubernetes.io/zone.
    data_centre: unknown
  tls:
    client_cas:
      - path: /etc/trust/clients-ca.pem
        countries: [GB]
        roles: [bureau, search, search-open, auditor, policy]
  # Required: a store in S3 or Azure, or `store: none`. See docs/backup.md.
  backup: {}
  log:
    format: json

# A secret with the credentials or CA of the backup store.
backupSecret: ""

volumes:
  data: {size: 50Gi, storageClass: ""}
  audit: {size: 100Gi, storageClass: ""}

# The default caches follow the memory limit.
resources:
  requests: {cpu: "2", memory: 4Gi}
  limits: {memory: 4Gi}

# A PodMonitor and a PrometheusRule, for the Prometheus Operator.
monitoring:
  enabled: false
  labels: {}

# A Service named RELEASE in front of the ready pods.
clientService:
  enabled: false
  annotations: {}
  spec: {type: ClusterIP}

# Limits incoming connections. Each list holds NetworkPolicy peers.
networkPolicy:
  enabled: false
  clients: []
  monitoring: []

# Stops all pods, and keeps their volumes.
stopped: false
# With args, a Job runs the command on one node's volumes.
repair:
  command: alertd
  args: []
  node: 1
  # Mounted at /etc/repair.
  secret: ""
  # NAME: CLAIM, mounted at /var/lib/alertstore/NAME instead of the node's volumes. The cluster may then keep running.
  claims: {}

serviceAccount: {create: false, name: "", annotations: {}}
# Set the ids to null if the platform assigns them.
podSecurityContext: {runAsUser: 65532, runAsGroup: 65532, fsGroup: 65532, fsGroupChangePolicy: OnRootMismatch}
podAnnotations: {}
podLabels: {}
affinity: {}
# Plain variables by name. Unlike the list `env`, they merge across values files.
variables: {}
env: []
nodeSelector: {}
tolerations: []
priorityClassName: ""
