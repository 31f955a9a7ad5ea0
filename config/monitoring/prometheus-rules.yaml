# Alerts for Prometheus (rule_files:) on what each broker shows at http://BROKER:9644/metrics.
# The clusters are told apart by the label "job". The limits are a start: change them to what your cluster promises.
groups:
  - name: cluster
    rules:
      - alert: OfflinePartitions
        expr: sum by (job) (kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions have no leader: nobody can produce to them or consume from them"
          action: "Start the brokers that have their replicas; moldau cluster health names them"
      - alert: ActiveControllers
        expr: sum by (job) (kafka_controller_kafkacontroller_activecontrollercount) != 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The cluster has {{ $value }} controllers instead of one"
          action: "Check that every broker reaches ZooKeeper or the quorum"
      - alert: BrokerGone
        expr: sum by (job) (kafka_brokers) < max_over_time(sum by (job) (kafka_brokers)[1h:1m])
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Only {{ $value }} brokers are live, fewer than within the last hour"
          action: "Start the missing broker; its server.log says why it ended"
      - alert: BrokerDown
        expr: up == 0 and on (job, instance) count_over_time(moldau_alarms_count[1h])
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has answered within the last hour, and does not now"
          action: "Start the broker; its server.log says why it ended"
      - alert: BrokerNotReady
        expr: moldau_alarms_level >= 2
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is not ready: alarm {{ $labels.alarm }}"
          action: "moldau cluster health, or the broker's /health/ready, says what is wrong and what to do"
      - alert: BrokerAlarm
        expr: moldau_alarms_level == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} needs an operator: alarm {{ $labels.alarm }}"
          action: "moldau cluster health, or the broker's /health/ready, says what is wrong and what to do"
      - alert: BelowMinInSyncReplicas
        expr: kafka_server_replicamanager_underminisrpartitioncount > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses producers with acks=all for {{ $value }} partitions"
          action: "Start the brokers that are missing in the ISR; moldau cluster health names them"
      - alert: UnderReplicatedPartitions
        expr: kafka_server_replicamanager_underreplicatedpartitions > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions that {{ $labels.instance }} leads miss a replica in the ISR"
          action: "Look for a broker that is down or overloaded"
      - alert: ZooKeeperSlow
        expr: max without (quantile) (kafka_server_zookeeperclientmetrics_zookeeperrequestlatencyms{quantile=~"0.50?"}) > 10
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "ZooKeeper takes {{ $value }} ms for half of the requests of {{ $labels.instance }}"
          action: "Look at the disks and the load of the ZooKeeper servers, or of the voters of the quorum"

  - name: quorum
    rules:
      - alert: VotersOffline
        expr: max by (job) (kafka_server_raft_metrics_number_of_offline_voters) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} voters of the quorum are down, or have lost their log"
          action: "moldau quorum status shows which; start them, and after a new disk: moldau quorum add ID"
      - alert: QuorumWithoutLeader
        expr: kafka_server_raft_metrics_current_leader == -1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} knows no leader of the quorum"
          action: "Start a majority of the voters; if their disks are gone: moldau recover"

  - name: disks
    rules:
      - alert: LogDirectoryOffline
        expr: kafka_log_logmanager_offlinelogdirectorycount > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} log directories of {{ $labels.instance }} failed"
          action: "Repair or replace the disk and restart the broker; keep the old disk while a partition has no leader"
      - alert: DiskAlmostFull
        expr: moldau_log_dir_free_bytes < 5 * 2^30
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.logDirectory }} on {{ $labels.instance }} has {{ $value | humanize1024 }}B left"
          action: "Add disk space, or move replicas to other brokers; moldau doctor names the largest topic"

  - name: traffic
    rules:
      - alert: GroupBehind
        expr: sum by (job, consumergroup, topic) (kafka_consumergroup_lag) > 1000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.consumergroup }} is {{ $value }} records behind in {{ $labels.topic }}"
          action: "Check that its consumers run; moldau group describe shows who reads what"
      - alert: NoRecordsProduced
        expr: sum by (job) (increase(kafka_server_brokertopicmetrics_messagesin_total{topic=""}[10m])) == 0
        for: 1m
        labels: {severity: info}
        annotations:
          summary: "Nobody has produced a record for 10 minutes"
          action: "Check the producers, unless this cluster is idle at times"
