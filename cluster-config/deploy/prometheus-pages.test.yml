# For `promtool test rules`. Each incident lasts from minute 5 to minute 20, and its case lists every page that it
# causes, also while it ends. A case has only the series that matter. `&name` marks a line that `*name` repeats.
rule_files: [prometheus-rules.yml]
evaluation_interval: 30s
tests:
  - name: an idle cluster of one node
    input_series:
      - &state-age-lon {series: 'alertstore_state_age_seconds{job="alertstore",instance="lon"}', values: 0x28}
      - &node-info-lon {series: 'alertstore_node_info{job="alertstore",instance="lon",member_site="lon"}', values: 1x28}
      - {series: 'alertstore_searches_total{job="alertstore",instance="lon",outcome="complete"}', values: 0+0x4 0+0x14 0+0x8}
      - {series: 'alertstore_searches_total{job="alertstore",instance="lon",outcome="failed"}', values: 0+0x4 0+0x14 0+0x8}
      - &member-ready-lon {series: 'alertstore_member_ready{job="alertstore",instance="lon",member="lon",member_site="lon",member_kind="voter"}', values: 1x28}
      - {series: 'alertstore_may_stop{job="alertstore",instance="lon"}', values: 0x28}
      - &ready-lon {series: 'alertstore_ready{job="alertstore",instance="lon"}', values: 1x28}
      - {series: 'alertstore_voters{job="alertstore",instance="lon"}', values: 1x28}
    interval: 1m
    promql_expr_test:
      - expr: &pages count by (alertname) (max_over_time(ALERTS{severity="page",alertstate="firing"}[1h]))
        eval_time: 28m
  - name: callers send bad or broad queries
    input_series:
      - *state-age-lon
      - *node-info-lon
      - &searches-lon-complete {series: 'alertstore_searches_total{job="alertstore",instance="lon",outcome="complete"}', values: 0+60x4 240+0x14 300+60x8}
      - {series: 'alertstore_searches_total{job="alertstore",instance="lon",outcome="rejected"}', values: 0+0x4 60+60x14 900+0x8}
      - {series: 'alertstore_searches_total{job="alertstore",instance="lon",outcome="truncated"}', values: 0+0x4 60+60x14 900+0x8}
    interval: 1m
    promql_expr_test:
      - {expr: *pages, eval_time: 28m, exp_samples: []}
  - name: one search fails in an idle cluster
    input_series:
      - *state-age-lon
      - *node-info-lon
      - {series: 'alertstore_searches_total{job="alertstore",instance="lon",outcome="failed"}', values: 0x4 1x23}
    interval: 1m
    promql_expr_test:
      - {expr: *pages, eval_time: 28m, exp_samples: []}
  - name: a rolling restart takes four minutes for each node
    input_series:
      - {series: 'alertstore_may_stop{job="alertstore",instance="lon"}', values: 1x4 0x11 1x11}
      - *ready-lon
      - &voters-lon {series: 'alertstore_voters{job="alertstore",instance="lon"}', values: 3x28}
      - *state-age-lon
      - {series: 'alertstore_member_ready{job="alertstore",instance="lon",member="lon",member_site="lon",member_kind="voter"}', values: 1x4 0x3 1x19}
      - {series: 'alertstore_member_ready{job="alertstore",instance="lon",member="man",member_site="man",member_kind="voter"}', values: 1x8 0x3 1x15}
      - {series: 'alertstore_member_ready{job="alertstore",instance="lon",member="edi",member_site="edi",member_kind="voter"}', values: 1x12 0x3 1x11}
      - *node-info-lon
      - *searches-lon-complete
      - {series: 'alertstore_searches_total{job="alertstore",instance="lon",outcome="unready"}', values: 0+0x4 60+60x14 900+0x8}
    interval: 1m
    promql_expr_test:
      - {expr: *pages, eval_time: 28m, exp_samples: []}
  - name: a member is removed
    input_series:
      - {series: 'alertstore_may_stop{job="alertstore",instance="lon"}', values: 1x28}
      - *ready-lon
      - *voters-lon
      - *state-age-lon
      - *member-ready-lon
      - {series: 'alertstore_member_ready{job="alertstore",instance="lon",member="edi",member_site="edi",member_kind="voter"}', values: 1x4 0 NaN NaN NaN NaN NaN NaN NaN NaN}
    interval: 1m
    promql_expr_test:
      - {expr: *pages, eval_time: 28m, exp_samples: []}
  - name: all nodes are gone
    input_series:
      - {series: 'alertstore_state_age_seconds{job="alertstore",instance="lon"}', values: 0x4 stale _x14 0x8}
      - {series: 'alertstore_state_age_seconds{job="alertstore",instance="man"}', values: 0x4 stale _x14 0x8}
      - {series: 'up{job="alertstore",instance="lon"}', values: 1x4 0x14 1x8}
      - {series: 'up{job="alertstore",instance="man"}', values: 1x4 0x14 1x8}
    interval: 1m
    promql_expr_test:
      - {expr: *pages, eval_time: 28m, exp_samples: [{labels: '{alertname="AlertStoreNoLeader"}', value: 1}]}
  - name: the quorum is lost
    input_series:
      - {series: 'alertstore_state_age_seconds{job="alertstore",instance="lon"}', values: 0x4 60x14 0x8}
      - {series: 'alertstore_state_age_seconds{job="alertstore",instance="man"}', values: 0x4 60x14 0x8}
      - {series: 'alertstore_hits_undelivered{job="alertstore",instance="lon"}', values: 0x4 1x14 0x8}
      - *node-info-lon
      - *searches-lon-complete
      - &searches-lon-failed {series: 'alertstore_searches_total{job="alertstore",instance="lon",outcome="failed"}', values: 0+0x4 60+60x14 900+0x8}
      - &latency-count-lon {series: 'alertstore_search_duration_seconds_count{job="alertstore",instance="lon"}', values: 0+60x4 300+60x14 1200+60x8}
      - &latency-bucket-lon {series: 'alertstore_search_duration_seconds_bucket{job="alertstore",instance="lon",le="1"}', values: 0+60x4 240+0x14 300+60x8}
      - &node-info-man {series: 'alertstore_node_info{job="alertstore",instance="man",member_site="man"}', values: 1x28}
      - &searches-man-complete {series: 'alertstore_searches_total{job="alertstore",instance="man",outcome="complete"}', values: 0+60x4 240+0x14 300+60x8}
      - {series: 'alertstore_searches_total{job="alertstore",instance="man",outcome="incomplete"}', values: 0+0x4 60+60x14 900+0x8}
    interval: 1m
    promql_expr_test:
      - {expr: *pages, eval_time: 28m, exp_samples: [{labels: '{alertname="AlertStoreNoLeader"}', value: 1}]}
  - name: commits stall
    input_series:
      - *state-age-lon
      - {series: 'alertstore_commit_wait_seconds{job="alertstore",instance="lon"}', values: 0x4 30x14 0x8}
      - *node-info-lon
      - *searches-lon-complete
      - *searches-lon-failed
      - &member-ready-edi {series: 'alertstore_member_ready{job="alertstore",instance="lon",member="edi",member_site="edi",member_kind="voter"}', values: 1x4 0x14 1x8}
    interval: 1m
    promql_expr_test:
      - {expr: *pages, eval_time: 28m, exp_samples: [{labels: '{alertname="AlertStoreCommitsStalled"}', value: 1}]}
  - name: every node has a quorum, but none is ready
    input_series:
      - *state-age-lon
      - {series: 'alertstore_ready{job="alertstore",instance="lon"}', values: 1x4 0x14 1x8}
      - {series: 'alertstore_member_ready{job="alertstore",instance="lon",member="lon",member_site="lon",member_kind="voter"}', values: 1x4 0x14 1x8}
      - *member-ready-edi
    interval: 1m
    promql_expr_test:
      - {expr: *pages, eval_time: 28m, exp_samples: [{labels: '{alertname="AlertStoreNoLeader"}', value: 1}]}
  - name: a site is dead
    input_series:
      - &may-stop-lon {series: 'alertstore_may_stop{job="alertstore",instance="lon"}', values: 1x4 0x14 1x8}
      - *ready-lon
      - *voters-lon
      - *state-age-lon
      - *member-ready-edi
      - {series: 'alertstore_node_info{job="alertstore",instance="edi",member_site="edi"}', values: 1x4 stale _x14 1x8}
      - {series: 'up{job="alertstore",instance="edi"}', values: 1x4 0x14 1x8}
      - {series: 'alertstore_check{job="alertstore",instance="lon",check="node 3"}', values: 0x4 2x14 0x8}
    interval: 1m
    promql_expr_test:
      - {expr: *pages, eval_time: 28m, exp_samples: [{labels: '{alertname="AlertStoreSiteDown"}', value: 1}]}
  - name: a site is dead, and the quorum is lost for two minutes meanwhile
    input_series:
      - *may-stop-lon
      - *voters-lon
      - {series: 'alertstore_ready{job="alertstore",instance="lon"}', values: 1x11 0x1 1x14}
      - {series: 'alertstore_state_age_seconds{job="alertstore",instance="lon"}', values: 0x11 60x1 0x14}
      - {series: 'alertstore_member_ready{job="alertstore",instance="lon",member="edi",member_site="edi",member_kind="voter"}', values: 1x4 0x6 NaN NaN 0x5 1x8}
    interval: 1m
    promql_expr_test:
      - {expr: *pages, eval_time: 28m, exp_samples: [{labels: '{alertname="AlertStoreNoLeader"}', value: 1}, {labels: '{alertname="AlertStoreSiteDown"}', value: 1}]}
      # It fires at each evaluation from minute 10 to the site's return.
      - {expr: 'sum(count_over_time(ALERTS{alertname="AlertStoreSiteDown",alertstate="firing"}[1h]))', eval_time: 28m, exp_samples: [{labels: '{}', value: 20}]}
  - name: a site is cut off with its callers
    input_series:
      - *may-stop-lon
      - *ready-lon
      - *voters-lon
      - *state-age-lon
      - *member-ready-edi
      - &node-info-edi {series: 'alertstore_node_info{job="alertstore",instance="edi",member_site="edi"}', values: 1x28}
      - &searches-edi-complete {series: 'alertstore_searches_total{job="alertstore",instance="edi",outcome="complete"}', values: 0+60x4 240+0x14 300+60x8}
      - {series: 'alertstore_searches_total{job="alertstore",instance="edi",outcome="failed"}', values: 0+0x4 60+60x14 900+0x8}
      - {series: 'alertstore_search_duration_seconds_count{job="alertstore",instance="edi"}', values: 0+60x4 300+60x14 1200+60x8}
      - {series: 'alertstore_search_duration_seconds_bucket{job="alertstore",instance="edi",le="1"}', values: 0+60x4 240+0x14 300+60x8}
      - {series: 'alertstore_readiness{job="alertstore",instance="edi"}', values: 2x4 0x14 2x8}
    interval: 1m
    promql_expr_test:
      - {expr: *pages, eval_time: 28m, exp_samples: [{labels: '{alertname="AlertStoreSearchesFailing"}', value: 1}]}
  - name: the same with policy.local_without_quorum
    input_series:
      - *may-stop-lon
      - *ready-lon
      - *voters-lon
      - *state-age-lon
      - *member-ready-edi
      - *node-info-edi
      - *searches-edi-complete
      - {series: 'alertstore_searches_total{job="alertstore",instance="edi",outcome="incomplete"}', values: 0+0x4 60+60x14 900+0x8}
      - &readiness-edi {series: 'alertstore_readiness{job="alertstore",instance="edi"}', values: 2x4 1x14 2x8}
    interval: 1m
    promql_expr_test:
      - {expr: *pages, eval_time: 28m, exp_samples: [{labels: '{alertname="AlertStoreSearchesIncomplete"}', value: 1}]}
  - name: the same with older data
    input_series:
      - *may-stop-lon
      - *ready-lon
      - *voters-lon
      - *state-age-lon
      - *member-ready-edi
      - *node-info-edi
      - *searches-edi-complete
      - {series: 'alertstore_searches_total{job="alertstore",instance="edi",outcome="older"}', values: 0+0x4 60+60x14 900+0x8}
      - *readiness-edi
    interval: 1m
    promql_expr_test:
      - {expr: *pages, eval_time: 28m, exp_samples: [{labels: '{alertname="AlertStoreNoVoterToSpare"}', value: 1}]}
  - name: a voter is lost, and its site has another
    input_series:
      - *may-stop-lon
      - *ready-lon
      - *voters-lon
      - *state-age-lon
      - *member-ready-lon
      - &member-ready-lon2 {series: 'alertstore_member_ready{job="alertstore",instance="lon",member="lon2",member_site="lon",member_kind="voter"}', values: 1x4 0x14 1x8}
    interval: 1m
    promql_expr_test:
      - {expr: *pages, eval_time: 28m, exp_samples: [{labels: '{alertname="AlertStoreNoVoterToSpare"}', value: 1}]}
  - name: a port is cut off, and is seen to serve older data
    input_series:
      - *state-age-lon
      - &member-ready-dover {series: 'alertstore_member_ready{job="alertstore",instance="lon",member="dover",member_site="dover",member_kind="learner"}', values: 1x4 0x14 1x8}
      - &node-info-dover {series: 'alertstore_node_info{job="alertstore",instance="dover",member_site="dover"}', values: 1x28}
      - {series: 'alertstore_searches_total{job="alertstore",instance="dover",outcome="complete"}', values: 0+60x4 240+0x14 300+60x8}
      - {series: 'alertstore_searches_total{job="alertstore",instance="dover",outcome="older"}', values: 0+0x4 60+60x14 900+0x8}
      - {series: 'alertstore_readiness{job="alertstore",instance="dover"}', values: 2x4 1x14 2x8}
    interval: 1m
    promql_expr_test:
      - {expr: *pages, eval_time: 28m, exp_samples: []}
  - name: a port is cut off from Prometheus too
    input_series:
      - *state-age-lon
      - *member-ready-dover
      - {series: 'alertstore_node_info{job="alertstore",instance="dover",member_site="dover"}', values: 1x4 stale _x14 1x8}
      - {series: 'alertstore_readiness{job="alertstore",instance="dover"}', values: 2x4 stale _x14 2x8}
    interval: 1m
    promql_expr_test:
      - {expr: *pages, eval_time: 28m, exp_samples: [{labels: '{alertname="AlertStoreSiteDown"}', value: 1}]}
  - name: callers reach a site only after it has paged
    input_series:
      - *state-age-lon
      - *member-ready-dover
      - *node-info-dover
      - {series: 'alertstore_searches_total{job="alertstore",instance="dover",outcome="failed"}', values: 0x12 60+60x6 420x8}
    interval: 1m
    promql_expr_test:
      - {expr: *pages, eval_time: 28m, exp_samples: [{labels: '{alertname="AlertStoreSiteDown"}', value: 1}]}
  - name: sign-in fails at every site
    input_series:
      - *state-age-lon
      - &refusals-lon-officer-unverifiable {series: 'alertstore_refusals_total{job="alertstore",instance="lon",code="OFFICER_UNVERIFIABLE"}', values: 0+0x4 60+60x14 900+0x8}
      - *node-info-lon
      - *searches-lon-complete
      - *searches-lon-failed
      - *node-info-man
      - *searches-man-complete
      - {series: 'alertstore_searches_total{job="alertstore",instance="man",outcome="failed"}', values: 0+0x4 60+60x14 900+0x8}
    interval: 1m
    promql_expr_test:
      - {expr: *pages, eval_time: 28m, exp_samples: [{labels: '{alertname="AlertStoreSearchesFailing"}', value: 1}]}
  - name: sign-in fails, and gates go on
    input_series:
      - *state-age-lon
      - *refusals-lon-officer-unverifiable
      - *node-info-lon
      - {series: 'alertstore_searches_total{job="alertstore",instance="lon",outcome="complete"}', values: 0+6000x4 30000+6000x14 120000+6000x8}
      - *searches-lon-failed
    interval: 1m
    promql_expr_test:
      - {expr: *pages, eval_time: 28m, exp_samples: [{labels: '{alertname="AlertStoreSignInFailing"}', value: 1}]}
  - name: a live source times out
    input_series:
      - *state-age-lon
      - *node-info-lon
      - *searches-lon-complete
      - &searches-lon-incomplete {series: 'alertstore_searches_total{job="alertstore",instance="lon",outcome="incomplete"}', values: 0+0x4 60+60x14 900+0x8}
      - *latency-count-lon
      - *latency-bucket-lon
    interval: 1m
    promql_expr_test:
      - {expr: *pages, eval_time: 28m, exp_samples: [{labels: '{alertname="AlertStoreSearchesIncomplete"}', value: 1}]}
  - name: a stale list does not hide a lost voter
    input_series:
      - *may-stop-lon
      - *ready-lon
      - *voters-lon
      - *state-age-lon
      - *member-ready-lon
      - *member-ready-lon2
      - *node-info-lon
      - *searches-lon-complete
      - *searches-lon-incomplete
    interval: 1m
    promql_expr_test:
      - {expr: *pages, eval_time: 28m, exp_samples: [{labels: '{alertname="AlertStoreNoVoterToSpare"}', value: 1}, {labels: '{alertname="AlertStoreSearchesIncomplete"}', value: 1}]}
  - name: searches are slow
    input_series:
      - *state-age-lon
      - *node-info-lon
      - *node-info-man
      - *latency-count-lon
      - *latency-bucket-lon
      - {series: 'alertstore_search_duration_seconds_count{job="alertstore",instance="man"}', values: 0+60x4 300+60x14 1200+60x8}
      - {series: 'alertstore_search_duration_seconds_bucket{job="alertstore",instance="man",le="1"}', values: 0+60x4 240+0x14 300+60x8}
    interval: 1m
    promql_expr_test:
      - {expr: *pages, eval_time: 28m, exp_samples: [{labels: '{alertname="AlertStoreSearchesSlow"}', value: 1}]}
  - name: a reload fails on two nodes
    input_series:
      - *state-age-lon
      - {series: 'alertstore_reload_failed{job="alertstore",instance="lon"}', values: 0x4 1x14 0x8}
      - {series: 'alertstore_reload_failed{job="alertstore",instance="man"}', values: 0x4 1x14 0x8}
      - {series: 'alertstore_check{job="alertstore",instance="lon",check="trust settings"}', values: 0x4 2x14 0x8}
    interval: 1m
    promql_expr_test:
      - {expr: *pages, eval_time: 28m, exp_samples: [{labels: '{alertname="AlertStoreReloadFailed"}', value: 1}]}
  - name: eviction holds a shared disk at 4,352 MiB, which is not even a ticket
    input_series:
      - {series: 'alertstore_state_age_seconds{job="alertstore"}', values: 0x120}
      - {series: 'alertstore_audit_archive_age_seconds{job="alertstore"}', values: 10x120}
      - {series: 'alertstore_disk_free_bytes{job="alertstore",directory="audit"}', values: 4563402752x120}
      - {series: 'alertstore_disk_reserve_bytes{job="alertstore",directory="audit"}', values: 2147483648x120}
      - {series: 'alertstore_disk_free_bytes{job="alertstore",directory="state"}', values: 4563402752x120}
      - {series: 'alertstore_disk_reserve_bytes{job="alertstore",directory="state"}', values: 2147483648x120}
    interval: 1m
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS[2h])', eval_time: 2h, exp_samples: []}
