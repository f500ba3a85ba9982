# Alerts for Prometheus: name this file under rule_files. Each description says what to do first; docs/reference/metrics.md explains the series.
groups:
  - name: freshet
    rules:
      - alert: FreshetNodeDown
        expr: up{job="freshet"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: Other brokers have taken its partitions. Look at the process and at /readyz, then start it again.
      - alert: FreshetNoController
        expr: sum(kafka_controller_kafkacontroller_activecontrollercount) != 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} nodes lead the metadata quorum, not 1"
          description: With none, topics and leaders cannot change. Bring back a majority of the controllers.
      - alert: FreshetPartitionsOffline
        expr: sum(kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions have no leader"
          description: Their broker is gone and nobody may take over yet. docs/operations/failures.md says what they wait for.
      - alert: FreshetWalFailed
        expr: freshet_storage_wal_failed > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses writes to its WAL lane {{ $labels.lane }}"
          description: See /readyz for the cause. A block lane needs its disk, an s3 lane the object store.
      - alert: FreshetWritersHeldBack
        expr: freshet_storage_overloaded > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} holds producers back"
          description: Uploads lag behind appends. Look at the time of requests to the object store and at its errors.
      - alert: FreshetWalNearlyFull
        expr: freshet_storage_wal_used > 0.8
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "WAL lane {{ $labels.lane }} of {{ $labels.instance }} is {{ $value | humanizePercentage }} full"
          description: At 100 % producers are held back. Look at the object store.
      - alert: FreshetWalUnsealed
        expr: freshet_wal_s3_takeover_unsealed > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} WALs of dead brokers are not sealed"
          description: Their partitions cannot be written. Look at freshet_wal_s3_takeover_failures_total and at the object store.
      - alert: FreshetStoreRefuses
        expr: sum by (instance, op) (rate(freshet_objectstore_requests_total{outcome=~"unavailable|throttled|indeterminate|denied"}[5m])) > 0.1 * sum by (instance, op) (rate(freshet_objectstore_requests_total[5m]))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanize }} failed requests ({{ $labels.op }}) a second at {{ $labels.instance }}"
          description: More than a tenth fail. See the server's log for the store's answers.
      - alert: FreshetGroupLate
        expr: kafka_consumergroup_group_max_lag_seconds > 600 and deriv(kafka_consumergroup_group_max_lag_seconds[10m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} is {{ $value | humanizeDuration }} behind and does not catch up"
          description: See whether its members run (kafka-consumer-groups.sh --describe), and whether there are enough of them.
