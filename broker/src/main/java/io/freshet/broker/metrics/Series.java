// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.metrics;

import static io.freshet.broker.metrics.Series.Kind.COUNTER;
import static io.freshet.broker.metrics.Series.Kind.GAUGE;
import static io.freshet.broker.metrics.Series.Kind.SUMMARY;

import java.util.List;

/**
 * The series that boards and alerts for Kafka query, under the names of the JMX exporter as Strimzi sets it up, of kafka_exporter and of
 * kafka-lag-exporter. docs/reference/metrics.md is made of this list.
 */
public enum Series {
    BYTES_IN(COUNTER, "kafka_server_brokertopicmetrics_bytesin", "Bytes appended", "topic"),
    BYTES_OUT(COUNTER, "kafka_server_brokertopicmetrics_bytesout", "Bytes of records sent to consumers", "topic"),
    MESSAGES_IN(COUNTER, "kafka_server_brokertopicmetrics_messagesin", "Records appended", "topic"),
    PRODUCE_REQUESTS(
            COUNTER,
            "kafka_server_brokertopicmetrics_totalproducerequests",
            "Produce requests, once for each partition that they name",
            "topic"),
    FETCH_REQUESTS(
            COUNTER,
            "kafka_server_brokertopicmetrics_totalfetchrequests",
            "Fetch requests, once for each partition that they read",
            "topic"),
    FAILED_PRODUCE_REQUESTS(
            COUNTER,
            "kafka_server_brokertopicmetrics_failedproducerequests",
            "Those of them that were refused or failed",
            "topic"),
    FAILED_FETCH_REQUESTS(
            COUNTER, "kafka_server_brokertopicmetrics_failedfetchrequests", "Those of them that failed", "topic"),

    LEADER_COUNT(GAUGE, "kafka_server_replicamanager_leadercount", "Partitions that this broker leads"),
    PARTITION_COUNT(
            GAUGE, "kafka_server_replicamanager_partitioncount", "The same: no broker holds copies of another's"),
    UNDER_REPLICATED(GAUGE, "kafka_server_replicamanager_underreplicatedpartitions", "0: the object store replicates"),
    UNDER_MIN_ISR_COUNT(GAUGE, "kafka_server_replicamanager_underminisrpartitioncount", "0"),
    OFFLINE_LOG_DIRECTORIES(
            GAUGE, "kafka_log_logmanager_offlinelogdirectorycount", "WAL lanes of this broker that have failed"),

    ACTIVE_CONTROLLER(
            GAUGE,
            "kafka_controller_kafkacontroller_activecontrollercount",
            "1 on the node that leads the quorum; the sum over all nodes must be 1"),
    OFFLINE_PARTITIONS(
            GAUGE,
            "kafka_controller_kafkacontroller_offlinepartitionscount",
            "Partitions without a leader; this and the next four are 0 on all nodes but the active controller"),
    ACTIVE_BROKERS(GAUGE, "kafka_controller_kafkacontroller_activebrokercount", "Brokers that serve"),
    FENCED_BROKERS(GAUGE, "kafka_controller_kafkacontroller_fencedbrokercount", "Registered brokers that do not"),
    GLOBAL_TOPICS(GAUGE, "kafka_controller_kafkacontroller_globaltopiccount", "Topics of the cluster"),
    GLOBAL_PARTITIONS(GAUGE, "kafka_controller_kafkacontroller_globalpartitioncount", "Partitions of the cluster"),
    UNCLEAN_ELECTIONS(
            COUNTER,
            "kafka_controller_controllerstats_uncleanleaderelections",
            "Elections that gave up what only a dead broker had, while this node was the active controller"),

    REQUESTS(COUNTER, "kafka_network_requestmetrics_requests", "Requests answered, by API", "request"),
    TOTAL_TIME(
            GAUGE,
            "kafka_network_requestmetrics_totaltimems",
            "From the complete request to the written answer, in ms, over the last one or two minutes",
            "request",
            "quantile"),
    QUEUE_TIME(
            GAUGE,
            "kafka_network_requestmetrics_requestqueuetimems",
            "Of that: held back behind earlier requests, or by a quota",
            "request",
            "quantile"),
    LOCAL_TIME(
            GAUGE,
            "kafka_network_requestmetrics_localtimems",
            "Of that: on the thread that took the request",
            "request",
            "quantile"),
    REMOTE_TIME(
            GAUGE,
            "kafka_network_requestmetrics_remotetimems",
            "Of that: waiting for the write-ahead log, for records, or for other nodes",
            "request",
            "quantile"),
    RESPONSE_QUEUE_TIME(
            GAUGE,
            "kafka_network_requestmetrics_responsequeuetimems",
            "Of that: waiting for the answers to earlier requests",
            "request",
            "quantile"),
    SEND_TIME(
            GAUGE,
            "kafka_network_requestmetrics_responsesendtimems",
            "Of that: until the socket had taken the answer",
            "request",
            "quantile"),
    CONNECTIONS(GAUGE, "kafka_server_socket_server_metrics_connection_count", "Open connections", "listener"),
    NETWORK_IDLE(
            GAUGE,
            "kafka_network_socketserver_networkprocessoravgidle_percent",
            "Share of time, 0 to 1, in which the threads that read, serve and answer requests were idle"),
    HANDLER_IDLE(
            GAUGE,
            "kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent",
            "The same: these threads also do the work"),

    RAFT_STATE(
            GAUGE,
            "kafka_server_raftmetrics_current_state",
            "1 for the node's present role in the quorum",
            "current_state"),

    GROUP_COUNT(
            GAUGE,
            "kafka_coordinator_group_groupmetadatamanager_numgroups",
            "Consumer groups that this broker coordinates"),
    GROUP_OFFSET_SUM(
            GAUGE,
            "kafka_consumergroup_current_offset_sum",
            "Sum of the offsets that a group has committed",
            "consumergroup",
            "topic"),
    GROUP_LAG_SUM(
            GAUGE, "kafka_consumergroup_lag_sum", "Records that a group has not read yet", "consumergroup", "topic"),
    GROUP_MEMBERS(GAUGE, "kafka_consumergroup_members", "Members", "consumergroup"),
    GROUP_MAX_LAG_SECONDS(
            GAUGE,
            "kafka_consumergroup_group_max_lag_seconds",
            "Age of the oldest record that a group has not read",
            "cluster_name",
            "group"),

    CLIENTS_PUSHING(
            GAUGE, "freshet_clients_pushing", "Clients that push metrics of their own to this broker (KIP-714)"),
    CLIENTS_COUNTED(
            COUNTER,
            "freshet_clients_counted",
            "What all of them have counted, by the name that they give it, such as producer.record.error.total",
            "metric"),
    CLIENTS_LEVEL(
            GAUGE,
            "freshet_clients_level",
            "The greatest level that one of them has, such as consumer.fetch.manager.fetch.latency.max",
            "metric"),

    BROKERS(GAUGE, "kafka_brokers", "Brokers that serve; only the one of the lowest id says so"),

    GC_SECONDS(SUMMARY, "jvm_gc_collection_seconds", "Pauses and work of the garbage collectors", "gc"),
    THREADS(GAUGE, "jvm_threads_current", "Threads"),
    OPEN_FILES(GAUGE, "process_open_fds", "Open files and sockets"),
    CPU_SECONDS(COUNTER, "process_cpu_seconds", "CPU time of the process"),

    TOPIC_PARTITIONS(GAUGE, "kafka_topic_partitions", "Partitions of a topic", Page.PARTITIONS, "topic"),
    CURRENT_OFFSET(
            GAUGE, "kafka_topic_partition_current_offset", "High watermark", Page.PARTITIONS, "topic", "partition"),
    OLDEST_OFFSET(GAUGE, "kafka_topic_partition_oldest_offset", "Log start", Page.PARTITIONS, "topic", "partition"),
    LEADER(GAUGE, "kafka_topic_partition_leader", "Id of the leader", Page.PARTITIONS, "topic", "partition"),
    REPLICAS(GAUGE, "kafka_topic_partition_replicas", "1: the leader", Page.PARTITIONS, "topic", "partition"),
    IN_SYNC_REPLICA(GAUGE, "kafka_topic_partition_in_sync_replica", "1", Page.PARTITIONS, "topic", "partition"),
    LEADER_IS_PREFERRED(GAUGE, "kafka_topic_partition_leader_is_preferred", "1", Page.PARTITIONS, "topic", "partition"),
    UNDER_REPLICATED_PARTITION(
            GAUGE, "kafka_topic_partition_under_replicated_partition", "0", Page.PARTITIONS, "topic", "partition"),
    LOG_SIZE(GAUGE, "kafka_log_log_size", "Bytes in objects and WAL", Page.PARTITIONS, "topic", "partition"),
    LOG_START(GAUGE, "kafka_log_log_logstartoffset", "Log start", Page.PARTITIONS, "topic", "partition"),
    LOG_END(GAUGE, "kafka_log_log_logendoffset", "Log end", Page.PARTITIONS, "topic", "partition"),
    UNDER_MIN_ISR(GAUGE, "kafka_cluster_partition_underminisr", "0", Page.PARTITIONS, "topic", "partition"),
    AT_MIN_ISR(GAUGE, "kafka_cluster_partition_atminisr", "0", Page.PARTITIONS, "topic", "partition"),
    REPLICAS_COUNT(GAUGE, "kafka_cluster_partition_replicascount", "1", Page.PARTITIONS, "topic", "partition"),
    GROUP_OFFSET(
            GAUGE,
            "kafka_consumergroup_current_offset",
            "The offset that a group has committed",
            Page.PARTITIONS,
            "consumergroup",
            "topic",
            "partition"),
    GROUP_LAG(
            GAUGE,
            "kafka_consumergroup_lag",
            "Records that a group has not read yet",
            Page.PARTITIONS,
            "consumergroup",
            "topic",
            "partition"),
    GROUP_LAG_SECONDS(
            GAUGE,
            "kafka_consumergroup_group_lag_seconds",
            "Age of the first record that a group has not read",
            Page.PARTITIONS,
            "cluster_name",
            "group",
            "topic",
            "partition");

    /** How Prometheus reads a series. */
    public enum Kind {
        COUNTER,
        GAUGE,
        SUMMARY
    }

    /** Where a series is served: those that grow with the partitions have a page of their own, to be read seldom or never. */
    public enum Page {
        MAIN("/metrics"),
        PARTITIONS("/metrics/partitions");

        private final String path;

        Page(String path) {
            this.path = path;
        }

        public String path() {
            return path;
        }
    }

    private final Kind kind;
    private final String baseName;
    private final String meaning;
    private final Page page;
    private final List<String> labels;

    Series(Kind kind, String baseName, String meaning, String... labels) {
        this(kind, baseName, meaning, Page.MAIN, labels);
    }

    Series(Kind kind, String baseName, String meaning, Page page, String... labels) {
        this.kind = kind;
        this.baseName = baseName;
        this.meaning = meaning;
        this.page = page;
        this.labels = List.of(labels);
    }

    public Kind kind() {
        return kind;
    }

    /** Without the ending that its kind adds. */
    String baseName() {
        return baseName;
    }

    /** As queries have it. */
    public String queryName() {
        return kind == COUNTER ? baseName + "_total" : baseName;
    }

    public String meaning() {
        return meaning;
    }

    public Page page() {
        return page;
    }

    public List<String> labels() {
        return labels;
    }
}
