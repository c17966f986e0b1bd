# For `promtool test rules`. Each case is healthy for two hours, when its rule must be silent, and must then make it fire.
# prometheus-pages.test.yml has the incidents that involve several nodes or rules.
rule_files: [prometheus-rules.yml]
evaluation_interval: 5m
tests:
  - interval: 1m
    input_series:
      - {series: 'alertstore_is_leader{job="alertstore"}', values: 1+0x120 1+0x120}
      - {series: 'alertstore_state_age_seconds{job="alertstore"}', values: 0+0x120 9+0x120}
    alert_rule_test: [{alertname: AlertStoreNoLeader, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreNoLeader",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'up{job="alertstore"}', values: 1+0x120 0+0x120}
    alert_rule_test: [{alertname: AlertStoreNodeDown, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreNodeDown",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_ready{job="alertstore"}', values: 1+0x120 0+0x120}
    alert_rule_test: [{alertname: AlertStoreNodeNotReady, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreNodeNotReady",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_start_time_seconds{job="alertstore"}', values: 1+0x120 2+1x120}
    alert_rule_test: [{alertname: AlertStoreRestarting, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreRestarting",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_state_damaged{job="alertstore"}', values: 0+0x120 1+0x120}
    alert_rule_test: [{alertname: AlertStoreStateDamaged, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreStateDamaged",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_state_hash_disagreement{job="alertstore"}', values: 0+0x120 1+0x120}
    alert_rule_test: [{alertname: AlertStoreHashesDisagree, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreHashesDisagree",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_replicated_time_wrong{job="alertstore"}', values: 0+0x120 1+0x120}
    alert_rule_test: [{alertname: AlertStoreTimeWrong, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreTimeWrong",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_state_age_seconds{job="alertstore"}', values: 1+0x120 3+0x120}
    alert_rule_test: [{alertname: AlertStoreStateOld, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreStateOld",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_member_lag_entries{job="alertstore"}', values: 100+0x120 20000+0x120}
    alert_rule_test: [{alertname: AlertStoreMemberBehind, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreMemberBehind",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_disk_free_bytes{job="alertstore"}', values: 4.4e9+0x120 3e9+0x120}
      - {series: 'alertstore_disk_reserve_bytes{job="alertstore"}', values: 2147483648+0x240}
    alert_rule_test: [{alertname: AlertStoreDiskFull, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreDiskFull",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_disk_low{job="alertstore"}', values: 0+0x120 1+0x120}
    alert_rule_test: [{alertname: AlertStoreDiskLow, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreDiskLow",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_new_alerts_refused{job="alertstore"}', values: 0+0x120 1+0x120}
    alert_rule_test: [{alertname: AlertStoreNewAlertsRefused, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreNewAlertsRefused",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_disk_free_inodes{job="alertstore"}', values: 20000+0x120 5000+0x120}
    alert_rule_test: [{alertname: AlertStoreInodesLow, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreInodesLow",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_disk_free_bytes{job="alertstore"}', values: 9e10+0x120 9e10-1e8x120}
    alert_rule_test: [{alertname: AlertStoreDiskFilling, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreDiskFilling",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_disk_wait_seconds{job="alertstore"}', values: 1+0x120 3+0x120}
    alert_rule_test: [{alertname: AlertStoreDiskStandsStill, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreDiskStandsStill",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_log_sync_seconds{job="alertstore",quantile="0.99"}', values: 0.01+0x120 0.1+0x120}
    alert_rule_test: [{alertname: AlertStoreSlowLogDisk, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreSlowLogDisk",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_audit_sync_seconds{job="alertstore",quantile="0.99"}', values: 0.01+0x120 0.1+0x120}
    alert_rule_test: [{alertname: AlertStoreSlowAuditDisk, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreSlowAuditDisk",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_backup_age_seconds{job="alertstore"}', values: 86400+0x120 100000+0x120}
    alert_rule_test: [{alertname: AlertStoreBackupOld, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreBackupOld",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_possible_loss{job="alertstore"}', values: 0+0x120 1+0x120}
    alert_rule_test: [{alertname: AlertStorePossibleLoss, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStorePossibleLoss",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_restore_loss_seconds{job="alertstore"}', values: 5+0x120 90+0x120}
    alert_rule_test: [{alertname: AlertStoreLogShippingBehind, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreLogShippingBehind",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_backup_failures_total{job="alertstore"}', values: 0+0x120 1+1x120}
    alert_rule_test: [{alertname: AlertStoreBackupFailing, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreBackupFailing",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_audit_archive_age_seconds{job="alertstore"}', values: 60+0x120 1000+0x120}
    alert_rule_test: [{alertname: AlertStoreAuditArchiveBehind, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreAuditArchiveBehind",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_compaction_pending_bytes{job="alertstore"}', values: 1e9+0x120 3e10+0x120}
    alert_rule_test: [{alertname: AlertStoreCompactionBehind, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreCompactionBehind",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_hits_overdue{job="alertstore"}', values: 0+0x120 1+0x120}
    alert_rule_test: [{alertname: AlertStoreHitsOverdue, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreHitsOverdue",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_state_age_seconds{job="alertstore"}', values: 0+0x240}
      - {series: 'alertstore_hits_undelivered{job="alertstore"}', values: 0+0x120 1+0x120}
    alert_rule_test: [{alertname: AlertStoreHitsUndelivered, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreHitsUndelivered",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_followed_sources_incomplete{job="alertstore"}', values: 0+0x120 1+0x120}
    alert_rule_test: [{alertname: AlertStoreFollowedSourceIncomplete, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreFollowedSourceIncomplete",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_quota_used_ratio{job="alertstore",agreement="a"}', values: 0.7+0x120 0.8+0x120}
    alert_rule_test: [{alertname: AlertStoreQuotaLow, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreQuotaLow",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_state_age_seconds{job="alertstore"}', values: 0+0x240}
      - {series: 'alertstore_refusals_total{job="alertstore",code="OFFICER_UNVERIFIABLE"}', values: 0+0x120 60+60x120}
    alert_rule_test: [{alertname: AlertStoreSignInFailing, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreSignInFailing",alertstate="firing"})
        eval_time: 2h20m
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_state_age_seconds{job="alertstore"}', values: 0+0x240}
      - {series: 'alertstore_refusals_total{job="alertstore",code="OFFICER_UNVERIFIED"}', values: 0+60x240}
      - {series: 'alertstore_officer_tokens_verified_total{job="alertstore"}', values: 0+60x120 7201+1x120}
    alert_rule_test: [{alertname: AlertStoreTokensRefused, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreTokensRefused",alertstate="firing"})
        eval_time: 2h20m
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_agreement_lapsing{job="alertstore",agreement="a"}', values: 0+0x120 1+0x120}
    alert_rule_test: [{alertname: AlertStoreAgreementLapsing, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreAgreementLapsing",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_followed_alerts_dropped{job="alertstore"}', values: 2+0x120 300+0x120}
    alert_rule_test: [{alertname: AlertStoreFollowedAlertsDropped, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreFollowedAlertsDropped",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_decisions_to_review{job="alertstore"}', values: 0+0x120 1+0x120}
    alert_rule_test: [{alertname: AlertStoreDecisionsToReview, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreDecisionsToReview",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_copies_late{job="alertstore"}', values: 0+0x120 1+0x120}
    alert_rule_test: [{alertname: AlertStoreSharingLate, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreSharingLate",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_purge_overdue{job="alertstore"}', values: 0+0x120 1+0x120}
    alert_rule_test: [{alertname: AlertStorePurgeOverdue, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStorePurgeOverdue",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_source_synced_seconds{job="alertstore"}', values: 0+60x120 7200+0x120}
      - {series: 'alertstore_source_max_age_seconds{job="alertstore"}', values: 3600+0x120 3600+0x120}
    alert_rule_test: [{alertname: AlertStoreSourceStale, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreSourceStale",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_live_source_calls_total{job="alertstore",outcome="ok"}', values: 0+10x120 1200+0x120}
      - {series: 'alertstore_live_source_calls_total{job="alertstore",outcome="timeout"}', values: 0+0x120 0+10x120}
    alert_rule_test: [{alertname: AlertStoreLiveSourceFailing, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreLiveSourceFailing",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_overloads_total{job="alertstore"}', values: 0+0x120 0+1x120}
    alert_rule_test: [{alertname: AlertStoreOverloaded, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreOverloaded",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_refusals_total{job="alertstore",code="INTERNAL"}', values: 1+0x120 1+1x120}
    alert_rule_test: [{alertname: AlertStoreInternalErrors, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreInternalErrors",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_open_files{job="alertstore"}', values: 10+0x120 90+0x120}
      - {series: 'alertstore_open_files_max{job="alertstore"}', values: 100+0x120 100+0x120}
    alert_rule_test: [{alertname: AlertStoreOpenFiles, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreOpenFiles",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_memory_bytes{job="alertstore"}', values: 50+0x120 95+0x120}
      - {series: 'alertstore_memory_max_bytes{job="alertstore"}', values: 100+0x120 100+0x120}
    alert_rule_test: [{alertname: AlertStoreMemory, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreMemory",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_stderr_dropped_lines_total{job="alertstore"}', values: 0+0x120 0+1x120}
    alert_rule_test: [{alertname: AlertStoreLogLinesDropped, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreLogLinesDropped",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_build_info{job="alertstore",commit="a"}', values: 1+0x120 1+0x1500}
      - {series: 'alertstore_build_info{job="alertstore",commit="b"}', values: _x121 1+0x1500}
    alert_rule_test: [{alertname: AlertStoreMixedVersions, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreMixedVersions",alertstate="firing"})
        eval_time: 27h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_feature_version{job="alertstore"}', values: 2+0x120 2+0x10140}
      - {series: 'alertstore_feature_version_supported{job="alertstore"}', values: 2+0x120 3+0x10140}
    alert_rule_test: [{alertname: AlertStoreUpgradeNotFinalised, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreUpgradeNotFinalised",alertstate="firing"})
        eval_time: 171h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_expires_seconds{job="alertstore",kind="node"}', values: 2e6+0x120 1e6+0x120}
    alert_rule_test: [{alertname: AlertStoreCertificateExpires, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreCertificateExpires",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_expires_seconds{job="alertstore",kind="node"}', values: 1e6+0x120 8e4+0x120}
    alert_rule_test: [{alertname: AlertStoreCertificateExpiresSoon, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreCertificateExpiresSoon",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_expires_seconds{job="alertstore",kind="ca"}', values: 6e6+0x120 5e6+0x120}
    alert_rule_test: [{alertname: AlertStoreCaExpires, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreCaExpires",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_expires_seconds{job="alertstore",kind="crl"}', values: 8000+0x120 8000+0x120}
    alert_rule_test: [{alertname: AlertStoreCrlOverdue, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreCrlOverdue",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_ca_trusts_siblings{job="alertstore"}', values: 0+0x120 1+0x120}
    alert_rule_test: [{alertname: AlertStoreCaTrustsSiblings, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreCaTrustsSiblings",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_reload_failed{job="alertstore"}', values: 0+0x120 1+0x120}
    alert_rule_test: [{alertname: AlertStoreReloadFailed, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreReloadFailed",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_check{job="alertstore",check="token key"}', values: 1+0x120 2+0x120}
    alert_rule_test: [{alertname: AlertStoreTrustDiffers, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreTrustDiffers",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_check{job="alertstore",check="backups"}', values: 1+0x120 2+0x120}
    alert_rule_test: [{alertname: AlertStoreCheckFailing, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreCheckFailing",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_check{job="alertstore",check="sites"}', values: 0+0x120 1+0x120}
    alert_rule_test: [{alertname: AlertStoreCheckWarning, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreCheckWarning",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_check{job="alertstore",check="node 3"}', values: 0+0x120 2+0x120}
    alert_rule_test: [{alertname: AlertStoreMemberUnreachable, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreMemberUnreachable",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 1}]
  - interval: 1m
    input_series:
      - {series: 'alertstore_check{job="alertstore",check="callers refused"}', values: 0+0x120 1+0x120}
      - {series: 'alertstore_check{job="alertstore",check="callers expiring"}', values: 0+0x120 1+0x120}
    alert_rule_test: [{alertname: AlertStoreCallerCertificates, eval_time: 2h}]
    promql_expr_test:
      - expr: count(ALERTS{alertname="AlertStoreCallerCertificates",alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: "{}", value: 2}]
