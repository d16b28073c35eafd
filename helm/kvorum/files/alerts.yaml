# Alerts for Prometheus. Name this file under rule_files, or let the chart make a PrometheusRule of it (alerts.enabled).
#
# All nodes of a cluster must be scraped by one job, and each cluster by a job of its own, as the operator's PodMonitors do. Labels
# "cluster", by which some tell several Kubernetes apart, and "namespace" are kept. docs/reference/alerts.md says what to do.
groups:
- name: kvorum
  rules:
  - alert: KvorumClusterDown
    # A job counts as Kvorum's if it had nodes within a day. Pods without an address are no targets and have no "up": then
    # kube-state-metrics tells a cluster that is down from one that was deleted or hibernates.
    expr: |
      (
        max by (cluster, namespace, job) (up) == 0
          and on (cluster, namespace, job) last_over_time(kvorum_node_info[1d])
      ) or (
        max by (cluster, namespace, job) (
          label_replace(last_over_time(kvorum_node_info[1d]), "statefulset", "$1", "pod", "(.+)-[0-9]+")
            and on (cluster, namespace, statefulset) kube_statefulset_replicas > 0
        ) unless on (cluster, namespace, job) up
      )
    for: 1m
    labels:
      severity: critical
    annotations:
      summary: No node of {{ $labels.job }} answers
      description: Prometheus reaches none of the nodes of {{ $labels.job }}.
      runbook: docs/reference/alerts.md

  - alert: KvorumShardWithoutLeader
    # A node that is cut off knows no leader either, so the others are asked, too.
    expr: |
      count by (cluster, namespace, job) (
        max by (cluster, namespace, job, shard) (kvorum_raft_leader_known) == 0
      )
    for: 1m
    labels:
      severity: critical
    annotations:
      summary: Shards of {{ $labels.job }} have no leader
      description: 'Shards of {{ $labels.job }} without a leader for a minute: {{ $value }}. Requests for their keys fail.'
      runbook: docs/reference/alerts.md

  # The node of a shard's only voter reports its replica, but no spare voters. Then the shard is well, whatever a node that is cut off says.
  - alert: KvorumShardWithoutMajority
    expr: |
      count by (cluster, namespace, job) (
        max by (cluster, namespace, job, shard) (kvorum_leaderless_spare_voters) < 0
          unless max by (cluster, namespace, job, shard) (kvorum_leaderless_tombstones unless kvorum_leaderless_spare_voters)
      )
    for: 1m
    labels:
      severity: critical
    annotations:
      summary: Leaderless shards of {{ $labels.job }} have no majority
      description: 'Leaderless shards of {{ $labels.job }} without a majority for a minute: {{ $value }}. Only requests with w=one and r=one work for their keys.'
      runbook: docs/reference/alerts.md

  - alert: KvorumShardLost
    # Only the leader of shard 0 has the metric, so the last sample bridges an election. The nodes have already waited for dead-after.
    expr: max by (cluster, namespace, job, keyspace) (last_over_time(kvorum_lost_shards[2m])) > 0
    for: 0m
    labels:
      severity: critical
    annotations:
      summary: Keyspace {{ $labels.keyspace }} of {{ $labels.job }} has lost shards
      description: 'Lost shards of keyspace {{ $labels.keyspace }} of {{ $labels.job }}: {{ $value }}. Requests for their keys fail until nodes come back with their disks, or you recover the keyspace.'
      runbook: docs/reference/alerts.md

  - alert: KvorumShardAtRisk
    expr: |
      count by (cluster, namespace, job) (
        min by (cluster, namespace, job, shard) (kvorum_raft_spare_voters) == 0
          or max by (cluster, namespace, job, shard) (kvorum_leaderless_spare_voters) == 0
      )
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: Shards of {{ $labels.job }} lose their majority with one more node
      description: 'Shards of {{ $labels.job }} without a voter to spare: {{ $value }}. If one more node fails, requests for their keys fail.'
      runbook: docs/reference/alerts.md

  - alert: KvorumNodeDown
    expr: |
      max by (cluster, namespace, job) (kvorum_nodes)
        - count by (cluster, namespace, job) (kvorum_node_info) > 0
    for: 5m
    labels:
      severity: warning
    annotations:
      summary: Nodes of {{ $labels.job }} are down
      description: 'Nodes of {{ $labels.job }} that are down, or that Prometheus does not reach: {{ $value }}.'
      runbook: docs/reference/alerts.md

  - alert: KvorumNodeNotReady
    expr: kvorum_node_phase{phase="ready"} == 0
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: Node {{ or $labels.pod $labels.instance }} of {{ $labels.job }} is not ready
      description: Node {{ or $labels.pod $labels.instance }} of {{ $labels.job }} runs, and has not served requests for 10 minutes.
      runbook: docs/reference/alerts.md

  - alert: KvorumReplicaLags
    # In time and not in entries, whose size is anything from a few bytes to a megabyte. Each replica of a leaderless shard has a log of its own.
    expr: |
      count by (cluster, namespace, job, pod, instance) (
        kvorum_raft_applied_index
          < on (cluster, namespace, job, shard) group_left ()
            max by (cluster, namespace, job, shard) (kvorum_raft_commit_index offset 2m)
          unless on (cluster, namespace, job, shard) kvorum_leaderless_tombstones
      )
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: Replicas on {{ or $labels.pod $labels.instance }} of {{ $labels.job }} lag
      description: 'Replicas on {{ or $labels.pod $labels.instance }} of {{ $labels.job }} that are more than two minutes behind: {{ $value }}.'
      runbook: docs/reference/alerts.md

  - alert: KvorumDiskFull
    expr: kvorum_disk_writable == 0
    for: 1m
    labels:
      severity: critical
    annotations:
      summary: The disk of {{ or $labels.pod $labels.instance }} of {{ $labels.job }} is full
      description: Node {{ or $labels.pod $labels.instance }} of {{ $labels.job }} refuses writes for want of disk space.
      runbook: docs/reference/alerts.md

  - alert: KvorumDiskNearlyFull
    # A tenth, or twice the space below which puts are refused. That is 256 MiB on nodes that don't report it.
    expr: |
      kvorum_disk_free_bytes < kvorum_disk_size_bytes / 10
        or kvorum_disk_free_bytes < 2 * kvorum_disk_low_bytes
        or (kvorum_disk_free_bytes < 536870912 and kvorum_disk_size_bytes unless kvorum_disk_low_bytes)
    for: 5m
    labels:
      severity: warning
    annotations:
      summary: The disk of {{ or $labels.pod $labels.instance }} of {{ $labels.job }} is nearly full
      description: The disk of {{ or $labels.pod $labels.instance }} of {{ $labels.job }} has {{ humanize1024 $value }}B left.
      runbook: docs/reference/alerts.md

  - alert: KvorumKeyspaceFull
    # Only the leader of shard 0 has these metrics, so the last samples bridge an election.
    expr: |
      max by (cluster, namespace, job, keyspace) (
        last_over_time(kvorum_keyspace_used_bytes[2m]) / last_over_time(kvorum_keyspace_quota_bytes[2m])
      ) > 1
    for: 1m
    labels:
      severity: critical
    annotations:
      summary: Keyspace {{ $labels.keyspace }} of {{ $labels.job }} is full
      description: Keyspace {{ $labels.keyspace }} of {{ $labels.job }} uses {{ humanizePercentage $value }} of its quota, and refuses puts.
      runbook: docs/reference/alerts.md

  - alert: KvorumKeyspaceNearlyFull
    # The size of a shard is missing while it elects a leader, so the largest recent sample counts.
    expr: |
      max by (cluster, namespace, job, keyspace) (
        max_over_time(kvorum_keyspace_used_bytes[2m]) / last_over_time(kvorum_keyspace_quota_bytes[2m])
      ) > 0.8
    for: 5m
    labels:
      severity: warning
    annotations:
      summary: Keyspace {{ $labels.keyspace }} of {{ $labels.job }} is nearly full
      description: Keyspace {{ $labels.keyspace }} of {{ $labels.job }} uses {{ humanizePercentage $value }} of its quota. Above the quota it refuses puts.
      runbook: docs/reference/alerts.md

  - alert: KvorumHeapShareNearlyFull
    # The other shares hold work in flight, and empty by themselves.
    expr: |
      kvorum_heap_share_used_bytes{share=~"memory-engine|idempotency|connections|watches"}
        / (kvorum_heap_share_used_bytes + kvorum_heap_share_free_bytes) > 0.8
    for: 5m
    labels:
      severity: warning
    annotations:
      summary: The heap share {{ $labels.share }} of {{ or $labels.pod $labels.instance }} of {{ $labels.job }} is nearly full
      description: '{{ humanizePercentage $value }} of it is used. At its end the node refuses work that needs more.'
      runbook: docs/reference/alerts.md

  - alert: KvorumDataDamaged
    expr: |
      kvorum_damaged_replicas + kvorum_log_damaged > 0
    for: 1m
    labels:
      severity: warning
    annotations:
      summary: Data on {{ or $labels.pod $labels.instance }} of {{ $labels.job }} is damaged
      description: '{{ or $labels.pod $labels.instance }} of {{ $labels.job }} has damaged files, and has not rebuilt them yet.'
      runbook: docs/reference/alerts.md

  - alert: KvorumDiskHung
    expr: |
      kvorum_disk_hung == 1
    for: 1m
    labels:
      severity: warning
    annotations:
      summary: The disk of {{ or $labels.pod $labels.instance }} of {{ $labels.job }} hangs
      description: A write to the log of {{ or $labels.pod $labels.instance }} of {{ $labels.job }} does not return.
      runbook: docs/reference/alerts.md

  - alert: KvorumLinkBroken
    expr: |
      kvorum_broken_links > 0
    for: 2m
    labels:
      severity: warning
    annotations:
      summary: A link of {{ or $labels.pod $labels.instance }} of {{ $labels.job }} is broken
      description: 'Running nodes that {{ or $labels.pod $labels.instance }} of {{ $labels.job }} cannot reach: {{ $value }}.'
      runbook: docs/reference/alerts.md

  - alert: KvorumNodeStarved
    expr: |
      kvorum_paused_ratio >= 0.4
    for: 5m
    labels:
      severity: warning
    annotations:
      summary: The process of {{ or $labels.pod $labels.instance }} of {{ $labels.job }} gets too little CPU
      description: The process of {{ or $labels.pod $labels.instance }} of {{ $labels.job }} gets no processor for {{ humanizePercentage $value }} of the time.
      runbook: docs/reference/alerts.md

  - alert: KvorumDiskSlow
    expr: |
      histogram_quantile(0.99,
        sum by (cluster, namespace, job, pod, instance, le) (rate(kvorum_wal_fsync_duration_seconds_bucket[5m]))
      ) > 0.25
      unless on (cluster, namespace, job, pod, instance) kvorum_paused_ratio >= 0.4
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: The disk of {{ or $labels.pod $labels.instance }} of {{ $labels.job }} is slow
      description: One in a hundred syncs of the log of {{ or $labels.pod $labels.instance }} of {{ $labels.job }} takes more than {{ humanizeDuration $value }}.
      runbook: docs/reference/alerts.md

  - alert: KvorumRequestsFail
    expr: |
      sum by (cluster, namespace, job) (
        rate(kvorum_http_request_duration_seconds_count{operation!="other", outcome=~"refused|unknown|failed"}[5m])
      )
        / sum by (cluster, namespace, job) (rate(kvorum_http_request_duration_seconds_count{operation!="other"}[5m]))
        > 0.05
      or
      sum by (cluster, namespace, job) (rate(kvorum_batch_lines_total{outcome=~"refused|unknown|failed"}[5m]))
        / sum by (cluster, namespace, job) (rate(kvorum_batch_lines_total[5m]))
        > 0.05
    for: 5m
    labels:
      severity: warning
    annotations:
      summary: Requests to {{ $labels.job }} fail
      description: '{{ humanizePercentage $value }} of the requests to {{ $labels.job }} get 500, 503, 504 or 507.'
      runbook: docs/reference/alerts.md

  - alert: KvorumCertificateExpiring
    expr: |
      min by (cluster, namespace, job, certificate) (kvorum_certificate_expiry_timestamp_seconds) - time() < 21 * 86400
    for: 15m
    labels:
      severity: warning
    annotations:
      summary: A certificate of {{ $labels.job }} expires soon
      description: The {{ $labels.certificate }} certificate of {{ $labels.job }} expires in {{ humanizeDuration $value }}. Then clients with TLS and the operator can't connect.
      runbook: docs/reference/alerts.md

  - alert: KvorumCertificateFilesUnusable
    expr: |
      min by (cluster, namespace, job) (kvorum_certificate_files_usable) == 0
    for: 5m
    labels:
      severity: warning
    annotations:
      summary: Nodes of {{ $labels.job }} can't use their certificate files
      description: Nodes of {{ $labels.job }} go on with their former certificate. A node that restarts doesn't start.
      runbook: docs/reference/alerts.md

  - alert: KvorumClockWrong
    # Without an agreed date nobody knows which clock is the wrong one.
    expr: |
      abs(kvorum_clock_offset_seconds) > 2 unless kvorum_date_disputed == 1
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: A node of {{ $labels.job }} has a wrong date
      description: The clock of {{ or $labels.pod $labels.instance }} differs from that of the majority by {{ $value | humanizeDuration }}.
      runbook: docs/reference/alerts.md

  - alert: KvorumNoAgreedDate
    expr: |
      max by (cluster, namespace, job) (kvorum_date_disputed) == 1
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: The nodes of {{ $labels.job }} agree on no date
      description: No majority of the nodes of {{ $labels.job }} agrees on a plausible date, so outages don't count against TTLs.
      runbook: docs/reference/alerts.md

  - alert: KvorumOutageUndecided
    expr: |
      max by (cluster, namespace, job) (kvorum_undecided_outage_seconds) > 0
    for: 5m
    labels:
      severity: warning
    annotations:
      summary: An outage of {{ $labels.job }} awaits a decision
      description: An outage of {{ $value | humanizeDuration }} has not counted against TTLs, so {{ $labels.job }} may serve keys that should have expired.
      runbook: docs/reference/alerts.md

  - alert: KvorumLockStays
    # Recovery ends a lock within seconds, unless the shard that decides on it takes no writes.
    expr: |
      max by (cluster, namespace, job) (kvorum_oldest_lock_seconds) >= 10
    for: 1m
    labels:
      severity: warning
    annotations:
      summary: Keys of {{ $labels.job }} stay locked
      description: A transaction keeps keys of {{ $labels.job }} locked, and requests for them fail.
      runbook: docs/reference/alerts.md

  - alert: KvorumReplicasDiffer
    # Each node reports the number for the whole cluster.
    expr: |
      max by (cluster, namespace, job) (kvorum_suspect_replicas) > 0
    for: 1m
    labels:
      severity: critical
    annotations:
      summary: Replicas of {{ $labels.job }} differ
      description: 'Replicas of {{ $labels.job }} whose data differs from that of the others: {{ $value }}.'
      runbook: docs/reference/alerts.md

  - alert: KvorumComparisonOverdue
    # Two of the default intervals. The age is infinite while a shard was never compared, so the first comparison gets some hours.
    expr: |
      min by (cluster, namespace, job) (kvorum_comparison_age_seconds) > 48 * 3600
    for: 6h
    labels:
      severity: warning
    annotations:
      summary: Replicas of {{ $labels.job }} are not compared
      description: A shard of {{ $labels.job }} was never compared, or not for two days. Damage to its data would go unnoticed.
      runbook: docs/reference/alerts.md

  - alert: KvorumStandbyStalled
    # Each node computes the lag from its own map. The map of a node that is cut off is old, so the smallest lag counts.
    expr: |
      min by (cluster, namespace, job, keyspace, standby) (kvorum_standby_lag_seconds) > 30
        unless on (cluster, namespace, job, standby) kvorum_standby_phase{phase=~"copying|stopped|switched|forced"} == 1
    for: 2m
    labels:
      severity: warning
    annotations:
      summary: The standby of {{ $labels.keyspace }} in {{ $labels.job }} is stalled
      description: Standby {{ $labels.standby }} of {{ $labels.keyspace }} is {{ humanizeDuration $value }} behind its source. 'kv status' has the cause.
      runbook: docs/reference/alerts.md

  - alert: KvorumStandbyStopped
    expr: |
      max by (cluster, namespace, job, keyspace, standby) (kvorum_standby_phase{phase="stopped"}) == 1
    for: 1m
    labels:
      severity: warning
    annotations:
      summary: The standby of {{ $labels.keyspace }} in {{ $labels.job }} has stopped
      description: Standby {{ $labels.standby }} of {{ $labels.keyspace }} takes no more changes from its source. 'kv status' has the cause.
      runbook: docs/reference/alerts.md

  - alert: KvorumStandbyIncomplete
    # A copier that restarts begins a standby with another id, so only the name counts, and the last samples bridge the restart.
    expr: |
      max by (cluster, namespace, job, keyspace) (max_over_time(kvorum_standby_phase{phase="copying"}[5m])) == 1
    for: 1h
    labels:
      severity: warning
    annotations:
      summary: The standby of {{ $labels.keyspace }} in {{ $labels.job }} has no complete copy
      description: The first copy of {{ $labels.keyspace }} has not ended within an hour. The standby can't be promoted until it does.
      runbook: docs/reference/alerts.md

  - alert: KvorumBackupMissing
    # The operator knows the age, which without any backup counts from when spec.backup was set. For a cluster with the pods NAME-0, NAME-1
    # that the operator doesn't report, kube-state-metrics may know a CronJob NAME-backup, with NAME cut to 45 characters.
    expr: |
      max by (cluster, namespace, cronjob) (
        label_replace(kvorum_operator_backup_age_seconds, "namespace", "$1", "kvcluster_namespace", "(.+)")
      ) > 26 * 3600 or (
        time() - (
          max by (cluster, namespace, cronjob) (kube_cronjob_status_last_successful_time)
            or max by (cluster, namespace, cronjob) (kube_cronjob_created)
        ) > 26 * 3600
          and on (cluster, namespace, cronjob) label_replace(
            label_replace(last_over_time(kvorum_node_info[1d]), "kvcluster", "$1", "pod", "(.+)-[0-9]+"),
            "cronjob", "$1-backup", "kvcluster", "(.{0,44}[^-]).*"
          )
          unless on (cluster, namespace, cronjob) label_replace(kvorum_operator_backup_scheduled, "namespace", "$1", "kvcluster_namespace", "(.+)")
      )
    for: 5m
    labels:
      severity: warning
    annotations:
      summary: No successful backup for 26 hours
      description: The CronJob {{ $labels.namespace }}/{{ $labels.cronjob }} has made no verified backup for {{ humanizeDuration $value }}.
      runbook: docs/reference/alerts.md

  - alert: KvorumIncrementMissing
    expr: |
      max by (cluster, namespace, cronjob) (
        label_replace(
          kvorum_operator_restore_point_age_seconds > 15 * 60 and kvorum_operator_increment_overdue == 1,
          "namespace", "$1", "kvcluster_namespace", "(.+)"
        )
      )
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: Increments have stopped
      description: The CronJob {{ $labels.namespace }}/{{ $labels.cronjob }} makes no increments. The newest restore point is {{ humanizeDuration $value }} old.
      runbook: docs/reference/alerts.md

  - alert: KvorumBackupNotScheduled
    expr: |
      max by (cluster, namespace, cronjob) (
        label_replace(kvorum_operator_backup_scheduled, "namespace", "$1", "kvcluster_namespace", "(.+)")
      ) == 0
    for: 15m
    labels:
      severity: warning
    annotations:
      summary: The CronJob for backups is missing
      description: The operator can't create the CronJob {{ $labels.namespace }}/{{ $labels.cronjob }}, so no backup starts.
      runbook: docs/reference/alerts.md

- name: kvorum-operator
  rules:
  - alert: KvorumOperatorDown
    expr: |
      (
        max by (cluster, namespace, job) (up) == 0
          and on (cluster, namespace, job) last_over_time(kvorum_operator_reconcile_duration_seconds_count[1d])
      ) or (
        max by (cluster, namespace, job) (
          label_replace(last_over_time(kvorum_operator_reconcile_duration_seconds_count[1d]), "deployment", "$1", "pod", "(.+)-[^-]+-[^-]+")
            and on (cluster, namespace, deployment) kube_deployment_spec_replicas > 0
        ) unless on (cluster, namespace, job) up
      )
    for: 5m
    labels:
      severity: warning
    annotations:
      summary: Kvorum's operator is down
      description: Prometheus reaches no replica of {{ $labels.job }}. Clusters go on serving, and nothing repairs or changes them.
      runbook: docs/reference/alerts.md

  - alert: KvorumOperatorFails
    # It tries a failed step again every 5 seconds.
    expr: |
      sum by (cluster, namespace, job, reason) (increase(kvorum_operator_steps_total{phase="Failed"}[5m])) > 5
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: Steps of Kvorum's operator fail
      description: 'Steps of {{ $labels.job }} have failed for 10 minutes: {{ $labels.reason }}.'
      runbook: docs/reference/alerts.md
