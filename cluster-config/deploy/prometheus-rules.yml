# Alert rules for Prometheus. The job that scrapes the ops ports must be called "alertstore". The rules assume one
# cluster per Prometheus; otherwise add a cluster label to each aggregation. docs/operating.md has the response to each
# alert, under its name.
groups:
  - name: alertstore
    rules:
      - alert: AlertStoreNoLeader
        # A leader that has lost its quorum still reports itself as leader, but its state becomes stale.
        expr: absent(alertstore_is_leader{job="alertstore"} == 1 and alertstore_state_age_seconds{job="alertstore"} < 5)
        for: 15s
        labels: {severity: page}
        annotations:
          summary: There is no leader, so writes fail and no read can be confirmed as fresh.
      - alert: AlertStoreNodeDown
        expr: up{job="alertstore"} == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} does not respond on its ops port."
      - alert: AlertStoreNodeNotReady
        expr: alertstore_ready{job="alertstore"} == 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} is running but not ready. Its /readyz gives the reason."
      - alert: AlertStoreStateDamaged
        expr: alertstore_state_damaged{job="alertstore"} == 1
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} has stopped serving: its state is corrupt or has diverged. Replace the node."
      - alert: AlertStoreHashesDisagree
        expr: alertstore_state_hash_disagreement{job="alertstore"} == 1
        labels: {severity: page}
        annotations:
          summary: The voters' state hashes differ and none has a majority, so no node was stopped.
      - alert: AlertStoreTimeWrong
        expr: alertstore_replicated_time_wrong{job="alertstore"} == 1
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "The replicated time and the clock of {{ $labels.instance }} disagree. Its /readyz gives both."
      - alert: AlertStoreStateOld
        expr: alertstore_state_age_seconds{job="alertstore"} > 2
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} cannot confirm that its state is fresh: it rejects partner requests and most other reads."
      - alert: AlertStoreMemberBehind
        expr: alertstore_member_lag_entries{job="alertstore"} > 10000
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.member }} is {{ $value }} log entries behind and is not catching up."
      - alert: AlertStoreDiskFull
        expr: alertstore_disk_free_bytes{job="alertstore"} < 5e9
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B free for its {{ $labels.directory }} directory. The node stops when the disk is full."
      - alert: AlertStoreDiskFilling
        # The state is rewritten daily, and the latest snapshot retains the old files meanwhile.
        expr: |
          predict_linear(alertstore_disk_free_bytes{job="alertstore"}[6h], 3 * 86400) < 0
          or alertstore_disk_free_bytes{job="alertstore",directory="state"} < on(instance) group_left() alertstore_state_bytes{job="alertstore"}
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} will run out of space for its {{ $labels.directory }} directory within three days, or has less free space than the size of its state."
      - alert: AlertStoreDiskStandsStill
        expr: max_over_time(alertstore_disk_wait_seconds{job="alertstore"}[1m]) > 2
        for: 0m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} has waited {{ $value | humanizeDuration }} for the disk of its {{ $labels.log }} log: the disk has stalled. A leader transfers leadership, and requests that need this disk wait."
      - alert: AlertStoreSlowLogDisk
        expr: alertstore_log_sync_seconds{job="alertstore",quantile="0.99"} > 0.05
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "An fsync of the Raft log takes {{ $value | humanizeDuration }} on {{ $labels.instance }}: every write waits for this fsync on a majority of the voters."
      - alert: AlertStoreSlowAuditDisk
        expr: alertstore_audit_sync_seconds{job="alertstore",quantile="0.99"} > 0.05
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "An fsync of the audit log takes {{ $value | humanizeDuration }} on {{ $labels.instance }}: every response waits for one."
      - alert: AlertStoreCompactionBehind
        expr: alertstore_compaction_pending_bytes{job="alertstore"} > 20e9
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} writes faster than it compacts: searches slow down, and erased data stays on disk longer."
      - alert: AlertStoreSourceStale
        expr: |
          time() - max by (source, authority) (alertstore_source_synced_seconds{job="alertstore"})
          > max by (source, authority) (alertstore_source_max_age_seconds{job="alertstore"} > 0)
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "The last complete sync of {{ $labels.source }} was {{ $value | humanizeDuration }} ago, so searches report 'not fully searched'. Ask {{ $labels.authority }} to run alertctl sync."
      - alert: AlertStoreOverloaded
        expr: rate(alertstore_overloads_total{job="alertstore"}[5m]) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} is overloaded and rejects requests ({{ $labels.class }})."
      - alert: AlertStoreInternalErrors
        # The first error creates the series, which has no rate yet.
        expr: |
          (alertstore_refusals_total{job="alertstore",code="INTERNAL"} unless alertstore_refusals_total{job="alertstore",code="INTERNAL"} offset 10m)
          or increase(alertstore_refusals_total{job="alertstore",code="INTERNAL"}[10m]) > 0
        for: 0m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} returns INTERNAL for {{ $labels.method }}. This is a bug; the node's log has the details."
      - alert: AlertStoreCertificateExpires
        expr: alertstore_certificate_expires_seconds{job="alertstore"} - time() < 14 * 86400
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}. After that the node cannot take part in the cluster."
