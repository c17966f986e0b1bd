# Alert rules for Prometheus. The job that scrapes the ops ports must be called "alertstore", with an interval of at
# most a minute. The rules assume one cluster per Prometheus; otherwise add a cluster label to each aggregation and each
# `on`. Each `runbook` is a path in the repository. The package installs those pages in /usr/share/doc/alertstore.
groups:
  # One incident is one page. A rule yields to the firing pages above it that could explain it, and its `for` is longer
  # than theirs. Each `for` is also longer than the rule's window, so that no page follows the end of another.
  - name: alertstore-pages
    rules:
      - record: alertstore:failed_searches:ratio2m
        expr: |
          sum by (member_site) (rate(alertstore_searches_total{job="alertstore",outcome="failed"}[2m])
            * on (instance) group_left (member_site) alertstore_node_info{job="alertstore"})
          / sum by (member_site) (rate(alertstore_searches_total{job="alertstore",outcome!~"rejected|unready"}[2m])
            * on (instance) group_left (member_site) alertstore_node_info{job="alertstore"})
      - record: alertstore:incomplete_searches:ratio2m
        expr: |
          sum by (member_site) (rate(alertstore_searches_total{job="alertstore",outcome="incomplete"}[2m])
            * on (instance) group_left (member_site) alertstore_node_info{job="alertstore"})
          / sum by (member_site) (rate(alertstore_searches_total{job="alertstore",outcome!~"rejected|unready"}[2m])
            * on (instance) group_left (member_site) alertstore_node_info{job="alertstore"})
      - record: alertstore:prompt_searches:ratio2m
        expr: |
          sum by (member_site) (rate(alertstore_search_duration_seconds_bucket{job="alertstore",le=~"1|1.0"}[2m])
            * on (instance) group_left (member_site) alertstore_node_info{job="alertstore"})
          / sum by (member_site) (rate(alertstore_search_duration_seconds_count{job="alertstore"}[2m])
            * on (instance) group_left (member_site) alertstore_node_info{job="alertstore"})
      # No node reports its members without a quorum. These two then keep their value, so that a page does not repeat.
      - record: alertstore:site_without_ready_member
        expr: |
          max by (member_site) (alertstore_member_ready{job="alertstore"} >= 0) == 0
          or (alertstore:site_without_ready_member and on () absent(alertstore_member_ready{job="alertstore"} >= 0))
      - record: alertstore:missing_voter
        expr: |
          max by (member, member_site) (alertstore_member_ready{job="alertstore",member_kind="voter"} >= 0) == 0
          or (alertstore:missing_voter and on () absent(alertstore_member_ready{job="alertstore"} >= 0))
      - alert: AlertStoreNoLeader
        # Only a leader with a quorum keeps any state fresh. This also fires if no node is ready or can be scraped.
        expr: absent(alertstore_state_age_seconds{job="alertstore"} < 5 unless alertstore_ready == 0)
        for: 15s
        labels: {severity: page}
        annotations:
          summary: "No node that Prometheus reaches is ready and has a leader with a quorum, so writes and fresh searches fail."
          runbook: docs/monitoring.md#alertstorenoleader
      - alert: AlertStoreCommitsStalled
        expr: |
          max(max_over_time(alertstore_commit_wait_seconds{job="alertstore"}[1m])) > 5
          unless on () ALERTS{alertstate="firing",alertname="AlertStoreNoLeader"}
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "Writes have waited up to {{ $value | humanizeDuration }} to commit, so new alerts do not reach the border."
          runbook: docs/monitoring.md#alertstorecommitsstalled
      - alert: AlertStoreSearchesFailing
        expr: |
          max(alertstore:failed_searches:ratio2m > 0.05
            unless on (member_site) ALERTS{alertstate="firing",alertname="AlertStoreSiteDown"})
          unless on () ALERTS{alertstate="firing",alertname=~"AlertStore(NoLeader|CommitsStalled)"}
        for: 3m
        labels: {severity: page}
        annotations:
          summary: "Up to {{ $value | humanizePercentage }} of searches fail at:{{ range query `alertstore:failed_searches:ratio2m > 0.05` }} {{ .Labels.member_site }}{{ end }}."
          runbook: docs/monitoring.md#alertstoresearchesfailing
      - alert: AlertStoreSearchesIncomplete
        expr: |
          max(alertstore:incomplete_searches:ratio2m > 0.05
            unless on (member_site) ALERTS{alertstate="firing",alertname="AlertStoreSiteDown"})
          unless on () ALERTS{alertstate="firing",alertname=~"AlertStore(NoLeader|CommitsStalled|SearchesFailing)"}
        for: 4m
        labels: {severity: page}
        annotations:
          summary: "Up to {{ $value | humanizePercentage }} of searches are 'not fully searched' at:{{ range query `alertstore:incomplete_searches:ratio2m > 0.05` }} {{ .Labels.member_site }}{{ end }}."
          runbook: docs/monitoring.md#alertstoresearchesincomplete
      - record: alertstore:site_paged_for_searches
        # A stale list makes searches incomplete for hours, which must not hide a lost voter.
        expr: |
          (alertstore:failed_searches:ratio2m > 0.05 and on () ALERTS{alertstate="firing",alertname="AlertStoreSearchesFailing"})
          or (alertstore:incomplete_searches:ratio2m > 0.05 and alertstore:site_without_ready_member
            and on () ALERTS{alertstate="firing",alertname="AlertStoreSearchesIncomplete"})
      - alert: AlertStoreSiteDown
        # A site that is dead, idle or out of sight counts no failed search. One that is seen to serve older data is up.
        expr: |
          alertstore:site_without_ready_member
          unless on (member_site) (alertstore_node_info{job="alertstore"} and on (instance) alertstore_readiness{job="alertstore"} > 0)
          unless on (member_site) alertstore:site_paged_for_searches
          unless on (member_site) (alertstore:site_without_ready_member
            and on () ALERTS{alertstate="firing",alertname=~"AlertStore(NoLeader|CommitsStalled)"}
            unless on (member_site) ALERTS{alertstate="firing",alertname="AlertStoreSiteDown"})
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "No node at {{ $labels.member_site }} is known to answer searches."
          runbook: docs/monitoring.md#alertstoresitedown
      - alert: AlertStoreNoVoterToSpare
        # A cluster of one or two voters never has one. A removed or cut-off node cannot tell. The same voter must be
        # missing for six minutes, because a long rolling restart has no spare voter either.
        expr: |
          min(alertstore_may_stop{job="alertstore"} and alertstore_ready == 1) == 0
          and max(alertstore_voters{job="alertstore"}) >= 3
          and on () (alertstore:missing_voter and alertstore:missing_voter offset 4m
            unless on (member_site) alertstore:site_paged_for_searches
            unless on (member_site) ALERTS{alertstate="firing",alertname="AlertStoreSiteDown"})
          unless on () ALERTS{alertstate="firing",alertname=~"AlertStore(NoLeader|CommitsStalled)"}
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "The loss of one more voter stops the cluster. Missing:{{ range query `alertstore:missing_voter` }} {{ .Labels.member }}{{ end }}."
          runbook: docs/monitoring.md#alertstorenovotertospare
      - alert: AlertStoreSearchesSlow
        expr: |
          max(1 - alertstore:prompt_searches:ratio2m > 0.1
            unless on (member_site) alertstore:site_without_ready_member)
          unless on () ALERTS{alertstate="firing",alertname=~"AlertStore(NoLeader|CommitsStalled|SearchesFailing|SearchesIncomplete)"}
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "Up to {{ $value | humanizePercentage }} of searches take over a second at:{{ range query `1 - alertstore:prompt_searches:ratio2m > 0.1` }} {{ .Labels.member_site }}{{ end }}."
          runbook: docs/monitoring.md#alertstoresearchesslow
      - alert: AlertStoreSignInFailing
        # Gates need no token, so their searches can hide that no officer can work.
        expr: |
          sum(rate(alertstore_refusals_total{job="alertstore",code="OFFICER_UNVERIFIABLE"}[2m])
            unless on (instance) (alertstore_node_info and on (member_site) alertstore:site_without_ready_member)) > 0
          unless on () ALERTS{alertstate="firing",alertname=~"AlertStore(NoLeader|SearchesFailing)"}
        for: 6m
        labels: {severity: page}
        annotations:
          summary: "Officers' calls fail, because the nodes cannot fetch the key of their tokens from the sign-in provider."
          runbook: docs/monitoring.md#alertstoresigninfailing
      - alert: AlertStoreTokensRefused
        # A few refusals are one officer's expired token.
        expr: |
          sum(increase(alertstore_refusals_total{job="alertstore",code="OFFICER_UNVERIFIED"}[2m]))
            > 5 + 9 * (sum(increase(alertstore_officer_tokens_verified_total{job="alertstore"}[2m])) or vector(0))
          unless on () ALERTS{alertstate="firing",alertname=~"AlertStore(NoLeader|SearchesFailing|SignInFailing)"}
        for: 7m
        labels: {severity: page}
        annotations:
          summary: "The nodes refuse over 90% of the officers' tokens, so officers cannot search."
          runbook: docs/monitoring.md#alertstoretokensrefused
      - alert: AlertStoreNewAlertsRefused
        expr: max(alertstore_new_alerts_refused{job="alertstore"}) == 1
        labels: {severity: page}
        annotations:
          summary: "The cluster refuses new alerts, imports and attachments because a disk is nearly full."
          runbook: docs/monitoring.md#a-nearly-full-disk
      # No search shows the harm of the remaining pages.
      - alert: AlertStoreHashesDisagree
        expr: max(alertstore_state_hash_disagreement{job="alertstore"}) == 1
        labels: {severity: page}
        annotations:
          summary: "The voters' state hashes differ and none has a majority, so no node was stopped."
          runbook: docs/monitoring.md#alertstorehashesdisagree
      - alert: AlertStoreTimeWrong
        expr: max(alertstore_replicated_time_wrong{job="alertstore"}) == 1
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "The replicated time disagrees with the clock of:{{ range query `alertstore_replicated_time_wrong == 1` }} {{ .Labels.instance }}{{ end }}. /readyz gives both."
          runbook: docs/monitoring.md#alertstoretimewrong
      - alert: AlertStoreHitsUndelivered
        expr: |
          min(alertstore_hits_undelivered{job="alertstore"}) > 0
          unless on () ALERTS{alertstate="firing",alertname=~"AlertStore(NoLeader|CommitsStalled)"}
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} hits have not reached their owner abroad. Ask the gateway bureau to run alertctl hit list --unanswered."
          runbook: docs/monitoring.md#pages-without-a-symptom
      - alert: AlertStoreCertificateExpiresSoon
        expr: min(alertstore_expires_seconds{job="alertstore",kind=~"node|source"} - time()) < 86400
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "A certificate of a node or for a source expires within a day, or has expired. 'alertctl cluster expiries' names it."
          runbook: docs/monitoring.md#pages-without-a-symptom
      - alert: AlertStoreReloadFailed
        expr: max(alertstore_reload_failed{job="alertstore"}) == 1
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "New certificates and revocations are not in force, because the last reload failed on:{{ range query `alertstore_reload_failed == 1` }} {{ .Labels.instance }}{{ end }}."
          runbook: docs/monitoring.md#pages-without-a-symptom
      - alert: AlertStoreTrustDiffers
        expr: |
          max(alertstore_check{job="alertstore",check=~"trust settings|token key"}) == 2
          unless on () ALERTS{alertstate="firing",alertname="AlertStoreReloadFailed"}
        for: 6m
        labels: {severity: page}
        annotations:
          summary: "The nodes differ in their trust settings or token key, so a revoked caller may be served. 'alertctl status' names them."
          runbook: docs/monitoring.md#pages-without-a-symptom
  # Causes and risks.
  - name: alertstore
    rules:
      - alert: AlertStoreNodeDown
        expr: up{job="alertstore"} == 0
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} does not respond on its ops port."
          runbook: docs/monitoring.md#cluster-alerts
      - alert: AlertStoreMemberUnreachable
        # A pending pod has no address, so it is no target that could be down.
        expr: max by (check) (alertstore_check{job="alertstore",check=~"node .+"}) == 2
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "A member cannot reach {{ $labels.check }}. 'alertctl status' gives its name and the reason."
          runbook: docs/monitoring.md#cluster-alerts
      - alert: AlertStoreNodeNotReady
        expr: alertstore_ready{job="alertstore"} == 0
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} is running but not ready. Its /readyz gives the reason."
          runbook: docs/monitoring.md#cluster-alerts
      - alert: AlertStoreRestarting
        expr: changes(alertstore_start_time_seconds{job="alertstore"}[30m]) > 3
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has started {{ $value }} times in 30 minutes."
          runbook: docs/monitoring.md#cluster-alerts
      - alert: AlertStoreStateDamaged
        expr: alertstore_state_damaged{job="alertstore"} == 1
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has stopped serving: its state is corrupt or has diverged. Replace the node."
          runbook: docs/monitoring.md#alertstorestatedamaged
      - alert: AlertStoreStateOld
        expr: alertstore_state_age_seconds{job="alertstore"} > 2
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} cannot confirm that its state is fresh: it rejects partner requests and most other reads."
          runbook: docs/monitoring.md#cluster-alerts
      - alert: AlertStoreMemberBehind
        expr: alertstore_member_lag_entries{job="alertstore"} > 10000
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.member }} is {{ $value }} log entries behind and is not catching up."
          runbook: docs/monitoring.md#cluster-alerts
      - alert: AlertStoreDiskFull
        # Eviction keeps an audit disk, and every directory that shares it, just above twice the reserve.
        expr: alertstore_disk_free_bytes{job="alertstore"} < 1.5 * alertstore_disk_reserve_bytes{job="alertstore"}
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B free for its {{ $labels.directory }} directory. The node stops when the disk is full."
          runbook: docs/monitoring.md#a-nearly-full-disk
      - alert: AlertStoreDiskLow
        expr: alertstore_disk_low{job="alertstore"} == 1
        labels: {severity: ticket}
        annotations:
          summary: "The {{ $labels.directory }} directory of {{ $labels.instance }} is below its reserve of free space. The node stops when the disk is full."
          runbook: docs/monitoring.md#a-nearly-full-disk
      - alert: AlertStoreInodesLow
        expr: alertstore_disk_free_inodes{job="alertstore"} < 10000
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} free inodes for its {{ $labels.directory }} directory."
          runbook: docs/monitoring.md#a-nearly-full-disk
      - alert: AlertStoreDiskFilling
        # The state is rewritten daily, and the latest snapshot retains the old files meanwhile. An audit disk with a
        # working archive is meant to fill.
        expr: |
          (predict_linear(alertstore_disk_free_bytes{job="alertstore"}[6h], 3 * 86400) < 0
            unless (alertstore_disk_free_bytes{directory="audit"} and on(instance) alertstore_audit_archive_age_seconds < 900))
          or alertstore_disk_free_bytes{job="alertstore",directory="state"} < on(instance) group_left() alertstore_state_bytes{job="alertstore"}
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} will run out of space for its {{ $labels.directory }} directory within three days, or has less free space than the size of its state."
          runbook: docs/monitoring.md#a-nearly-full-disk
      - alert: AlertStoreDiskStandsStill
        expr: max_over_time(alertstore_disk_wait_seconds{job="alertstore"}[1m]) > 2
        for: 0m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has waited {{ $value | humanizeDuration }} for the disk of its {{ $labels.log }} log: the disk has stalled. A leader transfers leadership, and requests that need this disk wait."
          runbook: docs/monitoring.md#resource-alerts
      - alert: AlertStoreSlowLogDisk
        expr: alertstore_log_sync_seconds{job="alertstore",quantile="0.99"} > 0.05
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "An fsync of the Raft log takes {{ $value | humanizeDuration }} on {{ $labels.instance }}: every write waits for this fsync on a majority of the voters."
          runbook: docs/monitoring.md#resource-alerts
      - alert: AlertStoreSlowAuditDisk
        expr: alertstore_audit_sync_seconds{job="alertstore",quantile="0.99"} > 0.05
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "An fsync of the audit log takes {{ $value | humanizeDuration }} on {{ $labels.instance }}: every response waits for one."
          runbook: docs/monitoring.md#resource-alerts
      - alert: AlertStoreBackupOld
        # Suits hourly and daily backups, on any node.
        expr: min(alertstore_backup_age_seconds{job="alertstore"}) > 26 * 3600
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "No backup was stored for more than a day. Older backups are not deleted meanwhile, so erased data stays in them."
          runbook: docs/monitoring.md#backup-alerts
      - alert: AlertStorePossibleLoss
        expr: max(alertstore_possible_loss{job="alertstore"}) == 1
        for: 0m
        labels: {severity: ticket}
        annotations:
          summary: "The store may have lost writes, so no search is complete. 'alertctl status' names the period."
          runbook: docs/monitoring.md#backup-alerts
      - alert: AlertStoreLogShippingBehind
        expr: min(alertstore_restore_loss_seconds{job="alertstore"}) > 60
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "A restore would lose more than a minute of writes."
          runbook: docs/monitoring.md#backup-alerts
      - alert: AlertStoreBackupFailing
        expr: increase(alertstore_backup_failures_total{job="alertstore"}[2h]) > 1
        for: 0m
        labels: {severity: ticket}
        annotations:
          summary: "The task '{{ $labels.task }}' fails repeatedly on {{ $labels.instance }}; the node's log has the cause."
          runbook: docs/monitoring.md#backup-alerts
      - alert: AlertStoreAuditArchiveBehind
        expr: alertstore_audit_archive_age_seconds{job="alertstore"} > 900
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has not copied its audit log for 15 minutes: newer records would be lost with its disk."
          runbook: docs/monitoring.md#backup-alerts
      - alert: AlertStoreCompactionBehind
        expr: alertstore_compaction_pending_bytes{job="alertstore"} > 20e9
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} writes faster than it compacts: searches slow down, and erased data stays on disk longer."
          runbook: docs/monitoring.md#resource-alerts
      - alert: AlertStoreHitsOverdue
        expr: max(alertstore_hits_overdue{job="alertstore"}) > 0
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} hits are past their deadline for an answer. Ask the bureaux to run alertctl hit list --overdue."
          runbook: docs/monitoring.md#alerts-for-bureaux-and-partners
      - alert: AlertStoreFollowedSourceIncomplete
        expr: min(alertstore_followed_sources_incomplete{job="alertstore"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Searches report {{ $value }} followed sources as incomplete. Run alertctl exchange."
          runbook: docs/monitoring.md#alerts-for-bureaux-and-partners
      - alert: AlertStoreFollowedAlertsDropped
        expr: max(alertstore_followed_alerts_dropped{job="alertstore"}) >= 10
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: "A partner's new export lacked {{ $value }} alerts, so they were cancelled here. Ask the partner whether it meant that."
          runbook: docs/monitoring.md#alerts-for-bureaux-and-partners
      - alert: AlertStoreDecisionsToReview
        expr: min(alertstore_decisions_to_review{job="alertstore"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} alerts have a lapsed certificate or a restriction to review. Ask the bureaux to run alertctl decisions."
          runbook: docs/monitoring.md#alerts-for-bureaux-and-partners
      - alert: AlertStoreSharingLate
        # The minimum, because a node that lags has not seen the latest acknowledgements.
        expr: min by (agreement) (alertstore_copies_late{job="alertstore"}) > 0
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: "A partner's copy is behind the sharing timescale of {{ $labels.agreement }}. alertctl agreement get names the system."
          runbook: docs/monitoring.md#alerts-for-bureaux-and-partners
      - alert: AlertStoreAgreementLapsing
        expr: min by (agreement) (alertstore_agreement_lapsing{job="alertstore"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Agreement {{ $labels.agreement }} lapses within 30 days, or has lapsed. Have the policy officer renew or end it."
          runbook: docs/monitoring.md#alerts-for-bureaux-and-partners
      - alert: AlertStoreQuotaLow
        expr: max by (agreement) (alertstore_quota_used_ratio{job="alertstore"}) >= 0.8
        for: 0m
        labels: {severity: ticket}
        annotations:
          summary: "Agreement {{ $labels.agreement }} has used {{ $value | humanizePercentage }} of its daily quota. At the limit, the partner's searches fail until midnight UTC."
          runbook: docs/monitoring.md#alerts-for-bureaux-and-partners
      - alert: AlertStorePurgeOverdue
        expr: min by (agreement) (alertstore_purge_overdue{job="alertstore"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Agreement {{ $labels.agreement }} has ended, and the partner's proof of purge is overdue."
          runbook: docs/monitoring.md#alerts-for-bureaux-and-partners
      - alert: AlertStoreSourceStale
        expr: |
          time() - max by (source, authority) (alertstore_source_synced_seconds{job="alertstore"})
          > max by (source, authority) (alertstore_source_max_age_seconds{job="alertstore"} > 0)
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: "The last complete sync of {{ $labels.source }} was {{ $value | humanizeDuration }} ago, so searches report 'not fully searched'. Ask {{ $labels.authority }} to run alertctl sync."
          runbook: docs/monitoring.md#alerts-for-bureaux-and-partners
      - alert: AlertStoreLiveSourceFailing
        expr: |
          sum by (instance, source) (rate(alertstore_live_source_calls_total{job="alertstore",outcome!~"ok|not-found"}[5m]))
          > 0.1 * sum by (instance, source) (rate(alertstore_live_source_calls_total{job="alertstore"}[5m]))
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Calls from {{ $labels.instance }} to live source {{ $labels.source }} fail, so searches report 'not fully searched'."
          runbook: docs/monitoring.md#alerts-for-bureaux-and-partners
      - alert: AlertStoreOverloaded
        expr: rate(alertstore_overloads_total{job="alertstore"}[5m]) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} is overloaded and rejects requests ({{ $labels.class }})."
          runbook: docs/monitoring.md#resource-alerts
      - alert: AlertStoreInternalErrors
        # The first error creates the series, which has no rate yet.
        expr: |
          (alertstore_refusals_total{job="alertstore",code="INTERNAL"} unless alertstore_refusals_total{job="alertstore",code="INTERNAL"} offset 10m)
          or increase(alertstore_refusals_total{job="alertstore",code="INTERNAL"}[10m]) > 0
        for: 0m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} returns INTERNAL for {{ $labels.method }}. This is a bug; the node's log has the details."
          runbook: docs/monitoring.md#cluster-alerts
      - alert: AlertStoreOpenFiles
        expr: alertstore_open_files{job="alertstore"} / alertstore_open_files_max{job="alertstore"} > 0.8
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors."
          runbook: docs/monitoring.md#resource-alerts
      - alert: AlertStoreMemory
        expr: alertstore_memory_bytes{job="alertstore"} / alertstore_memory_max_bytes{job="alertstore"} > 0.9
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of the memory that it can get."
          runbook: docs/monitoring.md#resource-alerts
      - alert: AlertStoreLogLinesDropped
        expr: increase(alertstore_stderr_dropped_lines_total{job="alertstore"}[10m]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} drops log lines because its standard error is blocked or broken."
          runbook: docs/monitoring.md#resource-alerts
      - alert: AlertStoreMixedVersions
        expr: count(count by (version, commit) (alertstore_build_info{job="alertstore"})) > 1
        for: 1d
        labels: {severity: ticket}
        annotations:
          summary: "The nodes have run different versions for a day."
          runbook: docs/monitoring.md#cluster-alerts
      - alert: AlertStoreUpgradeNotFinalised
        expr: >-
          max(alertstore_feature_version{job="alertstore"})
          < min(alertstore_feature_version_supported{job="alertstore"})
        for: 7d
        labels: {severity: ticket}
        annotations:
          summary: "The feature version has been held for a week. Run 'alertctl cluster finalise-upgrade'."
          runbook: docs/monitoring.md#cluster-alerts
      - alert: AlertStoreCertificateExpires
        expr: alertstore_expires_seconds{job="alertstore",kind=~"node|source"} - time() < 14 * 86400
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "The certificate of the {{ $labels.kind }} {{ $labels.name }} on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}. Its connections then fail."
          runbook: docs/monitoring.md#certificate-alerts
      - alert: AlertStoreCaExpires
        expr: alertstore_expires_seconds{job="alertstore",kind="ca"} - time() < 60 * 86400
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "A certificate of the CA {{ $labels.name }} on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          runbook: docs/monitoring.md#certificate-alerts
      - alert: AlertStoreCrlOverdue
        expr: alertstore_expires_seconds{job="alertstore",kind="crl"} < time()
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "The CRL of the CA {{ $labels.name }} on {{ $labels.instance }} is overdue, so newer revocations are not in force."
          runbook: docs/monitoring.md#certificate-alerts
      - alert: AlertStoreCaTrustsSiblings
        expr: alertstore_ca_trusts_siblings{job="alertstore"} == 1
        labels: {severity: ticket}
        annotations:
          summary: "The file of the CA {{ $labels.ca }} on {{ $labels.instance }} also trusts other CAs under the same root. Its /readyz gives the remedy."
          runbook: docs/monitoring.md#certificate-alerts
      - alert: AlertStoreCallerCertificates
        expr: max by (check) (alertstore_check{job="alertstore",check=~"callers (refused|expiring)"}) == 1
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: "A node reports {{ $labels.check }}. 'alertctl cluster callers' names the certificates."
          runbook: docs/monitoring.md#certificate-alerts
      - alert: AlertStoreCheckFailing
        # Every check of /readyz, also those without a rule of their own.
        expr: max by (check) (alertstore_check{job="alertstore"}) == 2
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "The check '{{ $labels.check }}' fails. 'alertctl status' gives the node and the reason."
          runbook: docs/monitoring.md#cluster-alerts
      - alert: AlertStoreCheckWarning
        expr: max by (check) (alertstore_check{job="alertstore"}) == 1
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "The check '{{ $labels.check }}' warns of a risk. 'alertctl status' names it."
          runbook: docs/monitoring.md#cluster-alerts
