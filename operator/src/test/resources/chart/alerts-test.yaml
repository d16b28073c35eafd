# Scenarios for promtool test rules. A sample is taken every 30 seconds; "1x4" stands for five of them, and "_" for none.
rule_files:
- ../../../../../helm/kvorum/files/alerts.yaml
evaluation_interval: 30s

tests:
- name: a shard without a leader, while a node of the same cluster is cut off, and another cluster is well
  interval: 30s
  input_series:
  - series: kvorum_raft_leader_known{namespace="shop", job="shop/orders", pod="orders-0", shard="3"}
    values: 0x20
  - series: kvorum_raft_leader_known{namespace="shop", job="shop/orders", pod="orders-1", shard="3"}
    values: 1x4 0x5 1x8
  - series: kvorum_raft_leader_known{namespace="shop", job="shop/carts", pod="carts-0", shard="3"}
    values: 1x20
  promql_expr_test:
  - expr: ALERTS{alertstate="firing"}
    eval_time: 3m
  - expr: ALERTS{alertstate="firing"}
    eval_time: 4m
    exp_samples:
    - labels: ALERTS{alertname="KvorumShardWithoutLeader", alertstate="firing", namespace="shop", job="shop/orders", severity="critical"}
      value: 1
  - expr: ALERTS{alertstate="firing"}
    eval_time: 7m

- name: a keyspace loses shards; the leader of shard 0 changes, and the new one sees them recovered later
  interval: 1m
  input_series:
  - series: kvorum_lost_shards{job="orders", instance="10.0.0.1:9080", keyspace="carts"}
    values: 0 0 2 2 stale
  - series: kvorum_lost_shards{job="orders", instance="10.0.0.2:9080", keyspace="carts"}
    values: _ _ _ _ _ 2 2 2 0 0
  - series: kvorum_lost_shards{job="orders", instance="10.0.0.1:9080", keyspace="default"}
    values: 0x3
  alert_rule_test:
  - alertname: KvorumShardLost
    eval_time: 1m
  - alertname: KvorumShardLost
    eval_time: 4m
    exp_alerts:
    - exp_labels:
        job: orders
        keyspace: carts
        severity: critical
      exp_annotations:
        summary: Keyspace carts of orders has lost shards
        description: 'Lost shards of keyspace carts of orders: 2. Requests for their keys fail until nodes come back with their disks, or you recover the keyspace.'
        runbook: docs/reference/alerts.md
  - alertname: KvorumShardLost
    eval_time: 8m

- name: a copier dies and returns, while another standby follows, which only a node that is cut off doesn't know
  interval: 1m
  input_series:
  - series: kvorum_standby_lag_seconds{job="b", instance="1", keyspace="orders", standby="7"}
    values: 3 3 60+60x4 3 3
  - series: kvorum_standby_phase{job="b", instance="1", keyspace="orders", standby="7", phase="stopped"}
    values: 0x8
  - series: kvorum_standby_lag_seconds{job="b", instance="1", keyspace="carts", standby="8"}
    values: 3x8
  - series: kvorum_standby_lag_seconds{job="b", instance="2", keyspace="carts", standby="8"}
    values: 60+60x8
  alert_rule_test:
  - alertname: KvorumStandbyStalled
    eval_time: 3m
  - alertname: KvorumStandbyStalled
    eval_time: 4m
    exp_alerts:
    - exp_labels: {job: b, keyspace: orders, standby: "7", severity: warning}
      exp_annotations:
        summary: The standby of orders in b is stalled
        description: Standby 7 of orders is 3m 0s behind its source. 'kv status' has the cause.
        runbook: docs/reference/alerts.md
  - alertname: KvorumStandbyStalled
    eval_time: 7m

- name: a standby has stopped, and another was promoted, which a node that is cut off doesn't know
  interval: 1m
  input_series:
  - series: kvorum_standby_lag_seconds{job="b", instance="1", keyspace="orders", standby="7"}
    values: 60+60x8
  - series: kvorum_standby_phase{job="b", instance="1", keyspace="orders", standby="7", phase="stopped"}
    values: 1x8
  - series: kvorum_standby_phase{job="b", instance="1", keyspace="carts", standby="8", phase="switched"}
    values: 1x8
  - series: kvorum_standby_lag_seconds{job="b", instance="2", keyspace="carts", standby="8"}
    values: 60+60x8
  promql_expr_test:
  - expr: ALERTS{alertstate="firing"}
    eval_time: 5m
    exp_samples:
    - labels: ALERTS{alertname="KvorumStandbyStopped", alertstate="firing", job="b", keyspace="orders", standby="7", severity="warning"}
      value: 1

- name: a first copy begins again with another id, and is complete after 70 minutes
  interval: 1m
  input_series:
  - series: kvorum_standby_phase{job="b", instance="1", keyspace="orders", standby="7", phase="copying"}
    values: 1x30 stale
  - series: kvorum_standby_lag_seconds{job="b", instance="1", keyspace="orders", standby="7"}
    values: 0+60x30 stale
  - series: kvorum_standby_phase{job="b", instance="1", keyspace="orders", standby="8", phase="copying"}
    values: _x33 1x37 0x10
  promql_expr_test:
  - expr: ALERTS{alertstate="firing"}
    eval_time: 29m
  - expr: ALERTS{alertstate="firing"}
    eval_time: 61m
    exp_samples:
    - labels: ALERTS{alertname="KvorumStandbyIncomplete", alertstate="firing", job="b", keyspace="orders", severity="warning"}
      value: 1
  - expr: ALERTS{alertstate="firing"}
    eval_time: 77m

- name: a keyspace nears its quota while leaders change, passes it, and has room after deletions; another has no quota
  interval: 1m
  input_series:
  - series: kvorum_keyspace_used_bytes{job="orders", instance="10.0.0.1:9080", keyspace="carts"}
    values: 50 90 90 90 stale
  - series: kvorum_keyspace_quota_bytes{job="orders", instance="10.0.0.1:9080", keyspace="carts"}
    values: 100 100 100 100 stale
  - series: kvorum_keyspace_used_bytes{job="orders", instance="10.0.0.2:9080", keyspace="carts"}
    values: _ _ _ _ 90 45 90 90 110 110 110 10 10 10 10
  - series: kvorum_keyspace_quota_bytes{job="orders", instance="10.0.0.2:9080", keyspace="carts"}
    values: _ _ _ _ 100x10
  - series: kvorum_keyspace_used_bytes{job="orders", instance="10.0.0.2:9080", keyspace="default"}
    values: _ _ _ _ 5000x10
  alert_rule_test:
  - alertname: KvorumKeyspaceNearlyFull
    eval_time: 5m
  - alertname: KvorumKeyspaceNearlyFull
    eval_time: 7m
    exp_alerts:
    - exp_labels:
        job: orders
        keyspace: carts
        severity: warning
      exp_annotations:
        summary: Keyspace carts of orders is nearly full
        description: Keyspace carts of orders uses 90% of its quota. Above the quota it refuses puts.
        runbook: docs/reference/alerts.md
  - alertname: KvorumKeyspaceFull
    eval_time: 8m
  - alertname: KvorumKeyspaceFull
    eval_time: 10m
    exp_alerts:
    - exp_labels:
        job: orders
        keyspace: carts
        severity: critical
      exp_annotations:
        summary: Keyspace carts of orders is full
        description: Keyspace carts of orders uses 110% of its quota, and refuses puts.
        runbook: docs/reference/alerts.md
  promql_expr_test:
  - expr: ALERTS
    eval_time: 14m

- name: a node knows no leader of a shard that another node leads, until that one steps down
  interval: 1m
  input_series:
  - series: kvorum_raft_leader_known{job="orders", instance="10.0.0.5:9080", shard="3"}
    values: 0x19
  - series: kvorum_raft_leader_known{job="orders", instance="10.0.0.1:9080", shard="3"}
    values: 1x9 0x9
  promql_expr_test:
  - expr: ALERTS{alertstate="firing"}
    eval_time: 9m
  - expr: ALERTS{alertstate="firing"}
    eval_time: 12m
    exp_samples:
    - labels: ALERTS{alertname="KvorumShardWithoutLeader", alertstate="firing", job="orders", severity="critical"}
      value: 1

- name: a voter is lost, and made anew on another node
  interval: 1m
  input_series:
  - series: kvorum_raft_spare_voters{job="orders", instance="10.0.0.1:9080", shard="1"}
    values: 1x4 0x14 1x9
  - series: kvorum_raft_spare_voters{job="orders", instance="10.0.0.1:9080", shard="2"}
    values: 1x4 0x14 1x9
  - series: kvorum_raft_spare_voters{job="orders", instance="10.0.0.2:9080", shard="3"}
    values: 1x29
  alert_rule_test:
  - alertname: KvorumShardAtRisk
    eval_time: 14m
  - alertname: KvorumShardAtRisk
    eval_time: 16m
    exp_alerts:
    - exp_labels:
        job: orders
        severity: warning
      exp_annotations:
        summary: Shards of orders lose their majority with one more node
        description: 'Shards of orders without a voter to spare: 2. If one more node fails, requests for their keys fail.'
        runbook: docs/reference/alerts.md
  - alertname: KvorumShardAtRisk
    eval_time: 21m

- name: a leaderless shard loses one of three voters, and then another; a node that is cut off reaches none
  interval: 1m
  input_series:
  - series: kvorum_leaderless_spare_voters{job="carts", instance="10.0.0.1:9080", shard="5"}
    values: 1x4 0x14 -1x9
  - series: kvorum_leaderless_spare_voters{job="carts", instance="10.0.0.4:9080", shard="5"}
    values: -2x29
  - series: kvorum_leaderless_tombstones{job="carts", instance="10.0.0.1:9080", shard="5"}
    values: 0x29
  promql_expr_test:
  - expr: ALERTS{alertstate="firing"}
    eval_time: 14m
  - expr: ALERTS{alertstate="firing"}
    eval_time: 16m
    exp_samples:
    - labels: ALERTS{alertname="KvorumShardAtRisk", alertstate="firing", job="carts", severity="warning"}
      value: 1
  - expr: ALERTS{alertstate="firing"}
    eval_time: 22m
    exp_samples:
    - labels: ALERTS{alertname="KvorumShardWithoutMajority", alertstate="firing", job="carts", severity="critical"}
      value: 1

- name: the only voter of a leaderless shard is up while another node is cut off, and then it is down
  interval: 1m
  input_series:
  - series: kvorum_leaderless_tombstones{job="carts", instance="10.0.0.1:9080", shard="5"}
    values: 0x14 stale
  - series: kvorum_leaderless_spare_voters{job="carts", instance="10.0.0.4:9080", shard="5"}
    values: -1x29
  promql_expr_test:
  - expr: ALERTS{alertstate="firing"}
    eval_time: 14m
  - expr: ALERTS{alertstate="firing"}
    eval_time: 17m
    exp_samples:
    - labels: ALERTS{alertname="KvorumShardWithoutMajority", alertstate="firing", job="carts", severity="critical"}
      value: 1

- name: one of three nodes is down, and another isn't ready
  interval: 1m
  input_series:
  - series: kvorum_nodes{job="orders", instance="10.0.0.1:9080"}
    values: 3x29
  - series: kvorum_nodes{job="orders", instance="10.0.0.2:9080"}
    values: 3x29
  - series: kvorum_node_info{job="orders", instance="10.0.0.1:9080"}
    values: 1x29
  - series: kvorum_node_info{job="orders", instance="10.0.0.2:9080"}
    values: 1x29
  - series: kvorum_node_info{job="orders", instance="10.0.0.3:9080"}
    values: 1x4 stale _x13 1x9
  - series: kvorum_node_phase{job="orders", instance="10.0.0.2:9080", phase="ready"}
    values: 1x4 0x14 1x9
  promql_expr_test:
  - expr: ALERTS{alertstate="firing"}
    eval_time: 12m
    exp_samples:
    - labels: ALERTS{alertname="KvorumNodeDown", alertstate="firing", job="orders", severity="warning"}
      value: 1
  - expr: ALERTS{alertstate="firing", alertname="KvorumNodeNotReady"}
    eval_time: 17m
    exp_samples:
    - labels: ALERTS{alertname="KvorumNodeNotReady", alertstate="firing", job="orders", instance="10.0.0.2:9080", phase="ready", severity="warning"}
      value: 1
  - expr: ALERTS{alertstate="firing"}
    eval_time: 25m

- name: all nodes are down, and those of another job aren't Kvorum's
  interval: 1m
  input_series:
  - series: up{job="orders", instance="10.0.0.1:9080"}
    values: 1x4 0x9 1x9
  - series: up{job="orders", instance="10.0.0.2:9080"}
    values: 1x2 0x11 1x9
  - series: kvorum_node_info{job="orders", instance="10.0.0.1:9080"}
    values: 1x4 stale _x8 1x9
  - series: up{job="mail", instance="10.0.0.9:25"}
    values: 0x24
  promql_expr_test:
  - expr: ALERTS{alertstate="firing"}
    eval_time: 4m
  - expr: ALERTS{alertstate="firing"}
    eval_time: 8m
    exp_samples:
    - labels: ALERTS{alertname="KvorumClusterDown", alertstate="firing", job="orders", severity="critical"}
      value: 1
  - expr: ALERTS{alertstate="firing"}
    eval_time: 20m

- name: the pods of a cluster and of the operator are pending, another cluster hibernates, and a third is deleted
  interval: 1m
  input_series:
  - series: up{namespace="shop", job="shop/orders", pod="orders-0"}
    values: 1x4 stale _x13 1x9
  - series: kvorum_node_info{namespace="shop", job="shop/orders", pod="orders-0"}
    values: 1x4 stale _x13 1x9
  - series: kube_statefulset_replicas{namespace="shop", job="kube-state-metrics", statefulset="orders"}
    values: 3x29
  - series: up{namespace="shop", job="shop/carts", pod="carts-0"}
    values: 1x4 stale
  - series: kvorum_node_info{namespace="shop", job="shop/carts", pod="carts-0"}
    values: 1x4 stale
  - series: kube_statefulset_replicas{namespace="shop", job="kube-state-metrics", statefulset="carts"}
    values: 3x3 0x25
  - series: up{namespace="shop", job="shop/users", pod="users-0"}
    values: 1x4 stale
  - series: kvorum_node_info{namespace="shop", job="shop/users", pod="users-0"}
    values: 1x4 stale
  - series: kube_statefulset_replicas{namespace="shop", job="kube-state-metrics", statefulset="users"}
    values: 3x4 stale
  - series: up{namespace="kvorum-system", job="operator", pod="kvorum-operator-7d9f8-x2k4p"}
    values: 1x4 stale _x13 1x9
  - series: kvorum_operator_reconcile_duration_seconds_count{namespace="kvorum-system", job="operator", pod="kvorum-operator-7d9f8-x2k4p"}
    values: 1x4 stale _x13 1x9
  - series: kube_deployment_spec_replicas{namespace="kvorum-system", job="kube-state-metrics", deployment="kvorum-operator"}
    values: 2x29
  promql_expr_test:
  - expr: ALERTS{alertstate="firing"}
    eval_time: 4m
  - expr: ALERTS{alertstate="firing"}
    eval_time: 12m
    exp_samples:
    - labels: ALERTS{alertname="KvorumClusterDown", alertstate="firing", namespace="shop", job="shop/orders", severity="critical"}
      value: 1
    - labels: ALERTS{alertname="KvorumOperatorDown", alertstate="firing", namespace="kvorum-system", job="operator", severity="warning"}
      value: 1
  - expr: ALERTS{alertstate="firing"}
    eval_time: 22m

- name: a new replica of a leaderless shard has a shorter log than the others
  interval: 1m
  input_series:
  - series: kvorum_raft_commit_index{job="carts", instance="10.0.0.1:9080", shard="5"}
    values: 10000x29
  - series: kvorum_raft_applied_index{job="carts", instance="10.0.0.2:9080", shard="5"}
    values: 7x29
  - series: kvorum_leaderless_tombstones{job="carts", instance="10.0.0.2:9080", shard="5"}
    values: 0x29
  promql_expr_test:
  - expr: ALERTS{alertstate="firing"}
    eval_time: 20m

- name: a replica applies less than is written, until the writes end
  interval: 1m
  input_series:
  - series: kvorum_raft_commit_index{namespace="shop", job="shop/orders", pod="orders-0", shard="1"}
    values: 0+100x20 2000x20
  - series: kvorum_raft_applied_index{namespace="shop", job="shop/orders", pod="orders-0", shard="1"}
    values: 0+100x20 2000x20
  - series: kvorum_raft_applied_index{namespace="shop", job="shop/orders", pod="orders-1", shard="1"}
    values: 0+50x40
  alert_rule_test:
  - alertname: KvorumReplicaLags
    eval_time: 13m
  - alertname: KvorumReplicaLags
    eval_time: 16m
    exp_alerts:
    - exp_labels:
        namespace: shop
        job: shop/orders
        pod: orders-1
        severity: warning
      exp_annotations:
        summary: Replicas on orders-1 of shop/orders lag
        description: 'Replicas on orders-1 of shop/orders that are more than two minutes behind: 1.'
        runbook: docs/reference/alerts.md
  - alertname: KvorumReplicaLags
    eval_time: 41m

- name: a disk of 100 GiB and one of 1 GiB fill, and are enlarged
  interval: 1m
  input_series:
  - series: kvorum_disk_size_bytes{job="orders", instance="large"}
    values: 107374182400x20
  - series: kvorum_disk_free_bytes{job="orders", instance="large"}
    values: 21474836480x4 5368709120x9 21474836480x9
  - series: kvorum_disk_size_bytes{job="orders", instance="small"}
    values: 1073741824x20
  - series: kvorum_disk_free_bytes{job="orders", instance="small"}
    values: 805306368x4 209715200x9 805306368x9
  - series: kvorum_disk_size_bytes{job="orders", instance="half"}
    values: 1073741824x20
  - series: kvorum_disk_free_bytes{job="orders", instance="half"}
    values: 419430400x20
  - series: kvorum_disk_low_bytes{job="orders", instance="half"}
    values: 134217728x20
  - series: kvorum_disk_writable{job="orders", instance="small"}
    values: 1x4 0x9 1x9
  alert_rule_test:
  - alertname: KvorumDiskNearlyFull
    eval_time: 12m
    exp_alerts:
    - exp_labels:
        job: orders
        instance: large
        severity: warning
      exp_annotations:
        summary: The disk of large of orders is nearly full
        description: The disk of large of orders has 5GiB left.
        runbook: docs/reference/alerts.md
    - exp_labels:
        job: orders
        instance: small
        severity: warning
      exp_annotations:
        summary: The disk of small of orders is nearly full
        description: The disk of small of orders has 200MiB left.
        runbook: docs/reference/alerts.md
  promql_expr_test:
  - expr: ALERTS{alertstate="firing"}
    eval_time: 4m
  - expr: ALERTS{alertstate="firing", severity="critical"}
    eval_time: 7m
    exp_samples:
    - labels: ALERTS{alertname="KvorumDiskFull", alertstate="firing", job="orders", instance="small", severity="critical"}
      value: 1
  - expr: ALERTS{alertstate="firing"}
    eval_time: 17m

- name: idempotency records fill their share of a heap, and expire
  interval: 1m
  input_series:
  - series: kvorum_heap_share_used_bytes{job="orders", instance="a", share="idempotency"}
    values: 100x4 900x9 100x9
  - series: kvorum_heap_share_free_bytes{job="orders", instance="a", share="idempotency"}
    values: 900x4 100x9 900x9
  - series: kvorum_heap_share_used_bytes{job="orders", instance="a", share="engine-buffers"}
    values: 1000x20
  - series: kvorum_heap_share_free_bytes{job="orders", instance="a", share="engine-buffers"}
    values: 0x20
  promql_expr_test:
  - expr: ALERTS{alertstate="firing"}
    eval_time: 12m
    exp_samples:
    - labels: ALERTS{alertname="KvorumHeapShareNearlyFull", alertstate="firing", job="orders", instance="a", share="idempotency", severity="warning"}
      value: 1
  - expr: ALERTS{alertstate="firing"}
    eval_time: 17m

- name: the syncs of one node take half a second, and later a millisecond again
  interval: 1m
  input_series:
  - series: kvorum_wal_fsync_duration_seconds_bucket{job="orders", instance="slow", le="0.25"}
    values: 0x20 0+600x20
  - series: kvorum_wal_fsync_duration_seconds_bucket{job="orders", instance="slow", le="0.5"}
    values: 0+60x20 1200+600x20
  - series: kvorum_wal_fsync_duration_seconds_bucket{job="orders", instance="slow", le="+Inf"}
    values: 0+60x20 1200+600x20
  - series: kvorum_wal_fsync_duration_seconds_bucket{job="orders", instance="fast", le="0.25"}
    values: 0+600x40
  - series: kvorum_wal_fsync_duration_seconds_bucket{job="orders", instance="fast", le="+Inf"}
    values: 0+600x40
  promql_expr_test:
  - expr: ALERTS{alertstate="firing"}
    eval_time: 15m
    exp_samples:
    - labels: ALERTS{alertname="KvorumDiskSlow", alertstate="firing", job="orders", instance="slow", severity="warning"}
      value: 1
  - expr: ALERTS{alertstate="firing"}
    eval_time: 35m

- name: sick nodes; the disk of one without CPU is not blamed
  interval: 1m
  input_series:
  - series: kvorum_damaged_replicas{job="orders", instance="a"}
    values: 2x15 0x25
  - series: kvorum_log_damaged{job="orders", instance="a"}
    values: 0x40
  - series: kvorum_disk_hung{job="orders", instance="b"}
    values: 1x15 0x25
  - series: kvorum_broken_links{job="orders", instance="b"}
    values: 1x15 0x25
  - series: kvorum_paused_ratio{job="orders", instance="c"}
    values: 0.8x25 0.1x15
  - series: kvorum_wal_fsync_duration_seconds_bucket{job="orders", instance="c", le="0.25"}
    values: 0x20 0+600x20
  - series: kvorum_wal_fsync_duration_seconds_bucket{job="orders", instance="c", le="0.5"}
    values: 0+60x20 1200+600x20
  - series: kvorum_wal_fsync_duration_seconds_bucket{job="orders", instance="c", le="+Inf"}
    values: 0+60x20 1200+600x20
  promql_expr_test:
  - expr: ALERTS{alertstate="firing"}
    eval_time: 15m
    exp_samples:
    - labels: ALERTS{alertname="KvorumDataDamaged", alertstate="firing", job="orders", instance="a", severity="warning"}
      value: 1
    - labels: ALERTS{alertname="KvorumDiskHung", alertstate="firing", job="orders", instance="b", severity="warning"}
      value: 1
    - labels: ALERTS{alertname="KvorumLinkBroken", alertstate="firing", job="orders", instance="b", severity="warning"}
      value: 1
    - labels: ALERTS{alertname="KvorumNodeStarved", alertstate="firing", job="orders", instance="c", severity="warning"}
      value: 1
  - expr: ALERTS{alertstate="firing"}
    eval_time: 35m

- name: a tenth of the requests fail; missing keys and probes are no failures
  interval: 1m
  input_series:
  - series: kvorum_http_request_duration_seconds_count{job="orders", operation="get", outcome="ok"}
    values: 0+540x40
  - series: kvorum_http_request_duration_seconds_count{job="orders", operation="put", outcome="refused"}
    values: 0+60x15 900x25
  - series: kvorum_http_request_duration_seconds_count{job="carts", operation="get", outcome="not_found"}
    values: 0+600x40
  - series: kvorum_http_request_duration_seconds_count{job="carts", operation="other", outcome="refused"}
    values: 0+600x40
  alert_rule_test:
  - alertname: KvorumRequestsFail
    eval_time: 10m
    exp_alerts:
    - exp_labels:
        job: orders
        severity: warning
      exp_annotations:
        summary: Requests to orders fail
        description: 10% of the requests to orders get 500, 503, 504 or 507.
        runbook: docs/reference/alerts.md
  - alertname: KvorumRequestsFail
    eval_time: 25m

- name: batches succeed while their lines fail
  interval: 1m
  input_series:
  - series: kvorum_http_request_duration_seconds_count{job="orders", operation="batch", outcome="ok"}
    values: 0+60x20
  - series: kvorum_batch_lines_total{job="orders", operation="put", outcome="unknown"}
    values: 0+600x20
  promql_expr_test:
  - expr: ALERTS{alertstate="firing"}
    eval_time: 10m
    exp_samples:
    - labels: ALERTS{alertname="KvorumRequestsFail", alertstate="firing", job="orders", severity="warning"}
      value: 1

- name: a certificate comes within 21 days of its end, and is renewed after a Secret that was unusable
  interval: 1m
  input_series:
  # 21 days and 10 minutes, then a year.
  - series: kvorum_certificate_expiry_timestamp_seconds{job="shop/orders", pod="a", certificate="node"}
    values: 1815000x40 31536000x20
  - series: kvorum_certificate_expiry_timestamp_seconds{job="shop/orders", pod="a", certificate="ca"}
    values: 315360000x61
  - series: kvorum_certificate_files_usable{job="shop/orders", pod="a"}
    values: 1x30 0x9 1x20
  promql_expr_test:
  - expr: ALERTS{alertstate="firing"}
    eval_time: 20m
  - expr: ALERTS{alertstate="firing"}
    eval_time: 38m
    exp_samples:
    - labels: ALERTS{alertname="KvorumCertificateExpiring", alertstate="firing", job="shop/orders", certificate="node", severity="warning"}
      value: 1
    - labels: ALERTS{alertname="KvorumCertificateFilesUnusable", alertstate="firing", job="shop/orders", severity="warning"}
      value: 1
  - expr: ALERTS{alertstate="firing"}
    eval_time: 45m

- name: a clock is behind, then no date is agreed, then an outage awaits a decision
  interval: 1m
  input_series:
  - series: kvorum_clock_offset_seconds{job="shop/orders", pod="a"}
    values: -3600x29 0x20
  - series: kvorum_clock_offset_seconds{job="shop/orders", pod="b"}
    values: 1.5x50
  - series: kvorum_date_disputed{job="shop/orders", pod="a"}
    values: 0x14 1x14 0x20
  - series: kvorum_undecided_outage_seconds{job="shop/orders", pod="a"}
    values: 0x29 5184000x2 0x17
  - series: kvorum_undecided_outage_seconds{job="shop/orders", pod="b"}
    values: 0x32 5184000x6 0x10
  promql_expr_test:
  - expr: ALERTS{alertstate="firing"}
    eval_time: 9m
  - expr: ALERTS{alertstate="firing"}
    eval_time: 12m
    exp_samples:
    - labels: ALERTS{alertname="KvorumClockWrong", alertstate="firing", job="shop/orders", pod="a", severity="warning"}
      value: 1
  - expr: ALERTS{alertstate="firing"}
    eval_time: 27m
    exp_samples:
    - labels: ALERTS{alertname="KvorumNoAgreedDate", alertstate="firing", job="shop/orders", severity="warning"}
      value: 1
  - expr: ALERTS{alertstate="firing"}
    eval_time: 36m
    exp_samples:
    - labels: ALERTS{alertname="KvorumOutageUndecided", alertstate="firing", job="shop/orders", severity="warning"}
      value: 1
  - expr: ALERTS{alertstate="firing"}
    eval_time: 42m

- name: a replica differs, and is replaced
  interval: 1m
  input_series:
  - series: kvorum_suspect_replicas{job="shop/orders", pod="a"}
    values: 0x4 1x9 0x9
  - series: kvorum_suspect_replicas{job="shop/orders", pod="b"}
    values: 0x5 1x8 0x9
  promql_expr_test:
  - expr: ALERTS{alertstate="firing"}
    eval_time: 4m
  - expr: ALERTS{alertstate="firing"}
    eval_time: 7m
    exp_samples:
    - labels: ALERTS{alertname="KvorumReplicasDiffer", alertstate="firing", job="shop/orders", severity="critical"}
      value: 1
  - expr: ALERTS{alertstate="firing"}
    eval_time: 16m

- name: comparisons end in one cluster and never begin in another, and a node of a third has an old map
  interval: 5m
  input_series:
  - series: kvorum_comparison_age_seconds{job="shop/orders", pod="a"}
    values: 172500+300x90
  - series: kvorum_comparison_age_seconds{job="shop/carts", pod="a"}
    values: Inf+0x90
  - series: kvorum_comparison_age_seconds{job="shop/locks", pod="a"}
    values: 200000+300x90
  - series: kvorum_comparison_age_seconds{job="shop/locks", pod="b"}
    values: 0+300x90
  promql_expr_test:
  - expr: ALERTS{alertstate="firing"}
    eval_time: 5h
  - expr: ALERTS{alertstate="firing"}
    eval_time: 7h
    exp_samples:
    - labels: ALERTS{alertname="KvorumComparisonOverdue", alertstate="firing", job="shop/orders", severity="warning"}
      value: 1
    - labels: ALERTS{alertname="KvorumComparisonOverdue", alertstate="firing", job="shop/carts", severity="warning"}
      value: 1

- name: a step of the operator fails each time for a while, and then both of its replicas are down
  interval: 1m
  input_series:
  - series: kvorum_operator_steps_total{job="kvorum-system/kvorum-operator", pod="a", phase="Failed", reason="ApplyFailed"}
    values: 0+12x20 240x20
  - series: kvorum_operator_steps_total{job="kvorum-system/kvorum-operator", pod="a", phase="Idle", reason="AsWanted"}
    values: 0+4x40
  - series: kvorum_operator_reconcile_duration_seconds_count{job="kvorum-system/kvorum-operator", pod="a"}
    values: 0+16x30 stale
  - series: up{job="kvorum-system/kvorum-operator", pod="a"}
    values: 1x30 0x9 1x9
  - series: up{job="kvorum-system/kvorum-operator", pod="b"}
    values: 1x20 0x19 1x9
  promql_expr_test:
  - expr: ALERTS{alertstate="firing"}
    eval_time: 15m
    exp_samples:
    - labels: ALERTS{alertname="KvorumOperatorFails", alertstate="firing", job="kvorum-system/kvorum-operator", reason="ApplyFailed", severity="warning"}
      value: 1
  - expr: ALERTS{alertstate="firing"}
    eval_time: 29m
  - expr: ALERTS{alertstate="firing"}
    eval_time: 38m
    exp_samples:
    - labels: ALERTS{alertname="KvorumOperatorDown", alertstate="firing", job="kvorum-system/kvorum-operator", severity="warning"}
      value: 1
  - expr: ALERTS{alertstate="firing"}
    eval_time: 45m

- name: a backup that has stopped, one that has never succeeded, one that works, and that of another application
  interval: 5m
  input_series:
  - series: kvorum_node_info{namespace="shop", job="shop/orders", pod="orders-0"}
    values: 1x400
  - series: kvorum_node_info{namespace="shop", job="shop/carts", pod="carts-0"}
    values: 1x400
  - series: kvorum_node_info{namespace="shop", job="shop/users", pod="users-0"}
    values: 1x400
  - series: kube_cronjob_created{namespace="shop", cronjob="orders-backup"}
    values: 0x400
  - series: kube_cronjob_created{namespace="shop", cronjob="carts-backup"}
    values: 0x400
  - series: kube_cronjob_created{namespace="shop", cronjob="users-backup"}
    values: 0x400
  - series: kube_cronjob_created{namespace="shop", cronjob="postgres-backup"}
    values: 0x400
  - series: kube_cronjob_status_last_successful_time{namespace="shop", cronjob="orders-backup"}
    values: 7200x400
  - series: kube_cronjob_status_last_successful_time{namespace="shop", cronjob="users-backup"}
    values: 0+300x400
  promql_expr_test:
  - expr: ALERTS{alertstate="firing"}
    eval_time: 26h
  - expr: ALERTS{alertstate="firing"}
    eval_time: 27h
    exp_samples:
    - labels: ALERTS{alertname="KvorumBackupMissing", alertstate="firing", namespace="shop", cronjob="carts-backup", severity="warning"}
      value: 1
  - expr: count(ALERTS{alertstate="firing"})
    eval_time: 29h
    exp_samples:
    - value: 2

- name: the operator's age of a backup counts, whatever kube-state-metrics knows of the CronJob
  interval: 5m
  input_series:
  - series: kvorum_operator_backup_age_seconds{namespace="kvorum-system", kvcluster_namespace="shop", kvcluster="orders", cronjob="orders-backup"}
    values: 0+300x400
  - series: kvorum_operator_backup_age_seconds{namespace="kvorum-system", kvcluster_namespace="shop", kvcluster="carts", cronjob="carts-backup"}
    values: 600x400
  - series: kvorum_operator_backup_scheduled{namespace="kvorum-system", kvcluster_namespace="shop", kvcluster="carts", cronjob="carts-backup"}
    values: 1x400
  - series: kvorum_node_info{namespace="shop", job="shop/carts", pod="carts-0"}
    values: 1x400
  - series: kube_cronjob_created{namespace="shop", cronjob="carts-backup"}
    values: 0x400
  promql_expr_test:
  - expr: ALERTS{alertstate="firing"}
    eval_time: 26h
  - expr: ALERTS{alertstate="firing"}
    eval_time: 27h
    exp_samples:
    - labels: ALERTS{alertname="KvorumBackupMissing", alertstate="firing", namespace="shop", cronjob="orders-backup", severity="warning"}
      value: 1

- name: increments that have stopped, and hourly ones that take two minutes
  interval: 1m
  input_series:
  - series: kvorum_operator_restore_point_age_seconds{namespace="kvorum-system", kvcluster_namespace="shop", kvcluster="orders", cronjob="orders-increment"}
    values: 0+60x70
  - series: kvorum_operator_increment_overdue{namespace="kvorum-system", kvcluster_namespace="shop", kvcluster="orders", cronjob="orders-increment"}
    values: 1x70
  - series: kvorum_operator_restore_point_age_seconds{namespace="kvorum-system", kvcluster_namespace="shop", kvcluster="carts", cronjob="carts-increment"}
    values: 0+60x61 120+60x8
  - series: kvorum_operator_increment_overdue{namespace="kvorum-system", kvcluster_namespace="shop", kvcluster="carts", cronjob="carts-increment"}
    values: 0x59 1 1 0x8
  promql_expr_test:
  - expr: ALERTS{alertstate="firing"}
    eval_time: 20m
  - expr: ALERTS{alertstate="firing"}
    eval_time: 61m
    exp_samples:
    - labels: ALERTS{alertname="KvorumIncrementMissing", alertstate="firing", namespace="shop", cronjob="orders-increment", severity="warning"}
      value: 1

- name: the CronJob of a cluster with a long name
  interval: 5m
  input_series:
  - series: kvorum_node_info{namespace="shop", job="shop/long", pod="aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa-longer-0"}
    values: 1x400
  - series: kube_cronjob_created{namespace="shop", cronjob="aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa-backup"}
    values: 0x400
  promql_expr_test:
  - expr: count(ALERTS{alertname="KvorumBackupMissing", alertstate="firing"})
    eval_time: 27h
    exp_samples:
    - value: 1

- name: a CronJob that can't be created, and one that was missing for a moment
  interval: 1m
  input_series:
  - series: kvorum_operator_backup_scheduled{namespace="kvorum-system", kvcluster_namespace="shop", kvcluster="orders", cronjob="orders-backup"}
    values: 0x30
  - series: kvorum_operator_backup_scheduled{namespace="kvorum-system", kvcluster_namespace="shop", kvcluster="carts", cronjob="carts-backup"}
    values: 1x17 0x3 1x10
  promql_expr_test:
  - expr: ALERTS{alertstate="firing"}
    eval_time: 20m
    exp_samples:
    - labels: ALERTS{alertname="KvorumBackupNotScheduled", alertstate="firing", namespace="shop", cronjob="orders-backup", severity="warning"}
      value: 1

- name: a lock that stays, and locks that recovery ends
  interval: 30s
  input_series:
  - series: kvorum_oldest_lock_seconds{namespace="shop", job="shop/orders", pod="orders-0"}
    values: 0+30x10
  - series: kvorum_oldest_lock_seconds{namespace="shop", job="shop/carts", pod="carts-0"}
    values: 3x4 15 3x5
  promql_expr_test:
  - expr: ALERTS{alertstate="firing"}
    eval_time: 1m
  - expr: ALERTS{alertstate="firing"}
    eval_time: 3m
    exp_samples:
    - labels: ALERTS{alertname="KvorumLockStays", alertstate="firing", namespace="shop", job="shop/orders", severity="warning"}
      value: 1
