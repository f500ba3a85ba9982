# Prometheus alerting rules. Add this file to rule_files. Each description gives the first step to take; docs/reference/metrics.md describes the metrics.
# FreshetUnhealthy fires for every problem that freshet status reports. The other alerts with a check label report the same problems
# with more detail, and do not depend on a broker that evaluates them.
groups:
  - name: freshet
    rules:
      - alert: FreshetNodeDown
        expr: up{job="freshet"} == 0
        for: 2m
        labels: {severity: critical, check: broker_down}
        annotations:
          summary: "{{ $labels.instance }} is not responding"
          description: Check the process and /readyz, then restart the node. Partitions on the replicated, S3 and express WALs fail over automatically. Partitions on the block WAL stay offline unless wal.takeover.path is set.
      - alert: FreshetUnhealthy
        expr: max by (check, subject) (freshet_health_problem) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The health check {{ $labels.check }} fails {{ $labels.subject }}"
          description: freshet status and the console show the problem and what to do.
      - alert: FreshetNodeNotReady
        expr: freshet_node_ready == 0
        for: 5m
        labels: {severity: warning, check: broker}
        annotations:
          summary: "{{ $labels.instance }} is running but not ready"
          description: Check /readyz of that node for the cause.
      - alert: FreshetBrokerIsolated
        expr: freshet_membership_isolated > 0
        for: 1m
        labels: {severity: warning, check: broker}
        annotations:
          summary: "{{ $labels.instance }} cannot reach the object store or the stores of its WAL, and has released its partitions"
          description: Other brokers reach them, and /readyz lists them. Check the network and the credentials of this broker, which rejoins automatically.
      - alert: FreshetNoController
        expr: sum(kafka_controller_kafkacontroller_activecontrollercount) != 1
        for: 1m
        labels: {severity: critical, check: quorum}
        annotations:
          summary: "The cluster has {{ $value }} active controllers instead of 1"
          description: Without an active controller, topics and partition leaders cannot change. Restore a majority of the controllers.
      - alert: FreshetPartitionsOffline
        expr: sum(kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 1m
        labels: {severity: critical, check: partitions_offline}
        annotations:
          summary: "{{ $value }} partitions have no leader"
          description: Their broker is down and no other broker can take over yet. See docs/operations/troubleshooting.md#what-each-failure-does for the possible causes.
      - alert: FreshetPartitionsNotOpen
        expr: max(kafka_controller_kafkacontroller_globalpartitioncount - kafka_controller_kafkacontroller_offlinepartitionscount) - sum(kafka_server_replicamanager_leadercount) > 0
        for: 5m
        labels: {severity: critical, check: partitions_closed}
        annotations:
          summary: "{{ $value }} partitions have a leader that does not serve them"
          description: Search the broker logs for "Failed to open", which gives the cause. The alert also fires if a broker is not scraped.
      - alert: FreshetRequestsFailing
        expr: freshet_partitions_failing > 0
        for: 1m
        labels: {severity: critical, check: requests}
        annotations:
          summary: "Requests for {{ $value }} partitions or coordinators keep failing on {{ $labels.instance }}"
          description: freshet status and the broker's log show the last cause.
      - alert: FreshetWalFailed
        expr: freshet_storage_wal_failed > 0
        for: 30s
        labels: {severity: critical, check: broker}
        annotations:
          summary: "{{ $labels.instance }} is rejecting writes to WAL lane {{ $labels.lane }}"
          description: Check /readyz for the cause. The block WAL depends on its disk, and the other WALs depend on their stores.
      - alert: FreshetFencingFailed
        expr: freshet_objectstore_fencing_failed > 0
        for: 30s
        labels: {severity: critical, check: broker}
        annotations:
          summary: "{{ $labels.store }} ignores the conditional writes of {{ $labels.instance }}"
          description: WAL writes and takeovers in this store are suspended. Undo the latest change to it, such as enabling versioning on Ceph. See docs/operations/object-store.md.
      - alert: FreshetExpressStoreUnavailable
        expr: freshet_wal_express_stores_available < 3
        for: 2m
        labels: {severity: warning, check: broker}
        annotations:
          summary: "The replicated or express WAL of {{ $labels.instance }} can use only {{ $value }} of its 3 stores"
          description: Writes need two stores. The console's Storage screen and the server log show the store and the cause. Restore access to it. The store node://ID is the disk of that node.
      - alert: FreshetExpressWalStalled
        expr: freshet_wal_express_stalled > 0
        for: 30s
        labels: {severity: critical, check: broker}
        annotations:
          summary: "The replicated or express WAL of {{ $labels.instance }} cannot acknowledge writes"
          description: Fewer than two of its stores accept slots. Restore access to them, and writes resume automatically. See docs/operations/wals.md.
      - alert: FreshetWalDisksSaturated
        expr: avg_over_time(freshet_wal_replica_limited[5m]) > 0.5
        for: 5m
        labels: {severity: warning, check: wal_disks}
        annotations:
          summary: "The disk of {{ $labels.instance }} lacks {{ $labels.resource }} for the replicated WAL"
          description: Give the node a faster volume. For more throughput, you can also add brokers with disks, or set wal.lane=s3 on the topics that freshet status lists. See docs/operations/sizing.md.
      - alert: FreshetWritersHeldBack
        expr: freshet_storage_overloaded > 0
        for: 1m
        labels: {severity: critical, check: broker}
        annotations:
          summary: "{{ $labels.instance }} is throttling producers"
          description: Uploads are lagging behind appends. Check the latency and error rate of object store requests.
      - alert: FreshetWalNearlyFull
        expr: freshet_storage_wal_used > 0.7
        for: 2m
        labels: {severity: warning, check: wal_full}
        annotations:
          summary: "WAL lane {{ $labels.lane }} of {{ $labels.instance }} is {{ $value | humanizePercentage }} full"
          description: Producers are throttled at about 75%. Check the object store.
      - alert: FreshetWalUnsealed
        expr: freshet_wal_s3_takeover_unsealed > 0
        for: 2m
        labels: {severity: warning, check: wal_blocked}
        annotations:
          summary: "{{ $value }} WALs of failed brokers are not sealed"
          description: Their partitions cannot accept writes. Start the nodes that are down, and check the object store. freshet storage end-wal --http HOST:PORT lists the blocked WALs.
      - alert: FreshetStoreRefuses
        expr: sum by (instance, op) (rate(freshet_objectstore_requests_total{outcome=~"unavailable|throttled|indeterminate|denied"}[5m])) > 0.1 * sum by (instance, op) (rate(freshet_objectstore_requests_total[5m]))
        for: 5m
        labels: {severity: warning, check: store}
        annotations:
          summary: "{{ $value | humanize }} failed object store requests ({{ $labels.op }}) per second on {{ $labels.instance }}"
          description: More than 10% of requests are failing. Check the server log for the object store's error responses. Do not stop brokers while the store is down.
      - alert: FreshetBrokersUnreachable
        expr: freshet_peers_unreachable > 0
        for: 2m
        labels: {severity: critical, check: broker}
        annotations:
          summary: "{{ $labels.instance }} cannot send requests to {{ $value }} active brokers"
          description: Transactions, share groups and tables may fail. The server log shows whether the connection fails or the requests are denied.
      - alert: FreshetAddressMisdirected
        expr: freshet_listeners_misdirected > 0
        for: 2m
        labels: {severity: critical, check: broker}
        annotations:
          summary: "An advertised address of {{ $labels.instance }} leads to another node"
          description: freshet status shows the listener. Give each broker its own address in advertised.listeners.
      - alert: FreshetDiskLow
        expr: freshet_disk_low > 0
        for: 1m
        labels: {severity: critical, check: disk}
        annotations:
          summary: "The disk of {{ $labels.directory }} on {{ $labels.instance }} is nearly full"
          description: Enlarge the disk or free up space, but do not delete the node's files.
      - alert: FreshetDiskFilling
        expr: freshet_disk_free_bytes < 0.2 * freshet_disk_size_bytes and predict_linear(freshet_disk_free_bytes[1h], 4 * 3600) < 0
        for: 15m
        labels: {severity: warning, check: disk}
        annotations:
          summary: "The disk of {{ $labels.directory }} on {{ $labels.instance }} will be full within 4 hours"
          description: Enlarge the disk. If it holds the object store, a shorter retention also helps.
      - alert: FreshetCertificateRenewalRejected
        expr: freshet_tls_renewal_rejected > 0
        for: 5m
        labels: {severity: warning, check: broker}
        annotations:
          summary: "Listener {{ $labels.listener }} of {{ $labels.instance }} cannot use its new certificates"
          description: The listener keeps the old ones, but the node may fail after a restart. Check the server log for the reason, and fix the files.
      - alert: FreshetCertificateExpiring
        expr: freshet_tls_certificate_expiry_seconds < 14 * 86400 and freshet_tls_certificate_expiry_seconds < freshet_tls_certificate_validity_seconds / 4
        for: 5m
        labels: {severity: warning, check: broker}
        annotations:
          summary: "A certificate of listener {{ $labels.listener }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: Renew the certificate. The node reloads it without a restart.
      - alert: FreshetCertificateExpired
        expr: freshet_tls_certificate_expiry_seconds <= 0
        labels: {severity: critical, check: broker}
        annotations:
          summary: "A certificate of listener {{ $labels.listener }} of {{ $labels.instance }} has expired"
          description: Clients and other nodes reject new connections. Renew the certificate. The node reloads it without a restart.
      - alert: FreshetMirrorStalled
        expr: freshet_metadata_mirror_delay_seconds > 10
        for: 1m
        labels: {severity: warning, check: mirror}
        annotations:
          summary: "{{ $labels.instance }} has not written the metadata mirror for {{ $value | humanizeDuration }}"
          description: The cluster cannot be restored completely if it loses its voters. Check this node's log, storage.uri and access to the object store.
      - alert: FreshetBackupOld
        expr: freshet_backup_age_seconds > 900
        for: 5m
        labels: {severity: warning, check: backup}
        annotations:
          summary: "The backup of {{ $labels.instance }} is more than 15 minutes old"
          description: Check the log of the backup process. If it reports that the cluster's store lacks objects, check the bucket's lifecycle rules at once.
      - alert: FreshetBackupDamaged
        expr: freshet_backup_damaged_objects{scope!="older_points"} > 0
        for: 5m
        labels: {severity: warning, check: backup}
        annotations:
          summary: "The backup of {{ $labels.instance }} has found missing or damaged objects"
          description: Check the log of the backup process, and run freshet storage backup --verify.
      - alert: FreshetBackupDown
        expr: group without (instance, pod) (last_over_time(freshet_backup_age_seconds[7d]) or last_over_time(up{job="freshet-backup"}[7d])) unless group without (instance, pod) (freshet_backup_age_seconds)
        for: 10m
        labels: {severity: warning, check: backup}
        annotations:
          summary: "The backup process of job {{ $labels.job }} is not running"
          description: Check its log, and restart freshet storage backup --follow. If the backup was removed on purpose, silence this alert for 7 days.
      - alert: FreshetCompactionBacklog
        expr: freshet_compaction_backlog_segments > 10000 and delta(freshet_compaction_backlog_segments[30m]) >= 0
        for: 30m
        labels: {severity: warning, check: compaction}
        annotations:
          summary: "Object compaction on {{ $labels.instance }} is {{ $value | humanize }} segments behind and is not catching up"
          description: The metadata grows with every upload. Check this broker's log and its storage.compaction settings, or add brokers.
      - alert: FreshetStagingFillsDisks
        expr: min(freshet_storage_staged_time_left_seconds) < 3600
        for: 1m
        labels: {severity: critical, check: staged}
        annotations:
          summary: "The object store does not accept uploads, and the disks of nodes have room for {{ $value | humanizeDuration }}"
          description: Restore access to the object store, or enlarge the disks. Producers wait when the disks reach their reserve.
      - alert: FreshetDamagedObjects
        expr: freshet_storage_damaged_objects > 0
        for: 1m
        labels: {severity: critical, check: damage}
        annotations:
          summary: "{{ $labels.instance }} has found {{ $value }} missing or damaged data objects"
          description: bin/freshet storage repair lists the affected records and repairs them.
      - alert: FreshetErasureOverdue
        expr: freshet_erasure_overdue_seconds > 0
        for: 30m
        labels: {severity: warning, check: erasure}
        annotations:
          summary: "{{ $labels.instance }} may have missed the deadline for erasing removed records from the object store"
          description: Look for "Failed to erase" in this broker's log. Without that warning, the broker is catching up.
      - alert: FreshetTableStalled
        expr: freshet_table_stalled > 0
        for: 5m
        labels: {severity: warning, check: table_stalled}
        annotations:
          summary: "The table for topic {{ $labels.topic }} does not advance"
          description: freshet table info shows the reason. The broker keeps retrying, and retention of the topic waits.
      - alert: FreshetTablePaused
        expr: freshet_table_paused > 0
        for: 15m
        labels: {severity: warning, check: table_paused}
        annotations:
          summary: "The table for topic {{ $labels.topic }} is paused"
          description: freshet table info shows the reason and the fix. Retention of the topic waits.
      - alert: FreshetTableIncomplete
        expr: freshet_table_dead_letters > 0
        for: 5m
        labels: {severity: warning, check: table_incomplete}
        annotations:
          summary: "The table for topic {{ $labels.topic }} has {{ $value | humanize }} dead letters"
          description: Its rows are missing or outdated. freshet table info shows the fix.
      - alert: FreshetTableErasureBlocked
        expr: freshet_table_erasure_blocked > 0
        for: 5m
        labels: {severity: warning, check: table_erasure}
        annotations:
          summary: "The table for topic {{ $labels.topic }} keeps deleted rows beyond the erasure deadline"
          description: freshet table info shows the tag, branch or table property that keeps them.
      - alert: FreshetTableSkipsAllRecords
        expr: rate(freshet_table_skipped_records_total[15m]) > 0 and rate(freshet_table_rows_total[15m]) == 0
        for: 20m
        labels: {severity: warning, check: table_skipping}
        annotations:
          summary: "The table for topic {{ $labels.topic }} skips all new records"
          description: Set table.errors=table, and read the reasons with freshet table dlq list.
      - alert: FreshetTableWithoutPublisher
        expr: max(freshet_table_without_publisher) > 0
        for: 5m
        labels: {severity: warning, check: table_publisher}
        annotations:
          summary: "{{ $value }} tables have no publisher"
          description: freshet table info shows which ones and why. Their broker is down, or its table service cannot start.
      - alert: FreshetLinkProblem
        expr: max by (link) (freshet_link_problems) > 0
        for: 5m
        labels: {severity: warning, check: link}
        annotations:
          summary: "Link {{ $labels.link }} has {{ $value }} problems"
          description: freshet link status shows the affected topics and the fix.
      - alert: FreshetLinkLagging
        expr: freshet_link_lag_seconds > 300 and deriv(freshet_link_lag_records[10m]) >= 0
        for: 10m
        labels: {severity: warning, check: link_lag}
        annotations:
          summary: "The copy of topic {{ $labels.topic }} is not catching up with link {{ $labels.link }}"
          description: Check the network to the source, its quotas, and the limit of freshet link update --max-bytes-per-second.
      - alert: FreshetLinkFeedLagging
        expr: min_over_time(freshet_link_feed_lag_records[10m]) > 10000 and deriv(freshet_link_feed_lag_records[10m]) >= 0
        for: 10m
        labels: {severity: warning, check: link_feed}
        annotations:
          summary: "The source of link {{ $labels.link }} is not catching up with switched topic {{ $labels.topic }}"
          description: The topic cannot be returned, and its retention waits. Check the source, or run freshet link finish.
      - alert: FreshetCrossZoneTraffic
        expr: sum(rate(freshet_zone_bytes_total{kind=~"produce|fetch"}[10m])) > 1048576 and max(freshet_zone_routing_enabled) == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "Clients in other or unknown zones transfer {{ $value | humanize1024 }}B/s although zone routing is on"
          description: freshet cost lists the clients without a zone. Also check that every zone has an active broker.
      - alert: FreshetGroupOutsideLog
        expr: freshet_group_offsets_outside_log > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} has {{ $value }} committed offsets outside the log"
          description: Its consumers may skip or repeat records. The console shows the partitions. Reset the offsets, or delete the group if it is unused.
      - alert: FreshetGroupLate
        expr: kafka_consumergroup_group_max_lag_seconds > 600 and deriv(kafka_consumergroup_group_max_lag_seconds[10m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} is {{ $value | humanizeDuration }} behind and is not catching up"
          description: Check that the group's consumers are running (see the console) and that there are enough of them.
