package io.moldau.http;

import io.moldau.broker.relations.Row;
import io.moldau.broker.snapshot.BrokerSnapshot;
import io.moldau.broker.snapshot.LogDirRow;
import io.moldau.broker.snapshot.ReplicaRow;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.http.MetricsWriter.Family;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.relations.PartitionRow;
import io.moldau.report.GroupLag;
import io.moldau.report.PartitionLag;
import java.io.File;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Writes what no MBean of Kafka shows: free disk space, and the topics, brokers and lag of groups with the names of
 * kafka_exporter and KMinion, which dashboards, alerts and autoscalers use. Those exporters run once per cluster, while
 * every broker has these metrics: each writes the partitions that it leads and the groups that it coordinates, and the
 * controller writes the cluster-wide metrics, so that each sample appears once.
 */
final class StateMetrics {

    private final int broker;
    private final MetricsWriter out;

    private StateMetrics(int broker, MetricsWriter out) {
        this.broker = broker;
        this.out = out;
    }

    /** Writes the state of a broker. */
    static void write(int broker, BrokerSnapshot snapshot, List<GroupLag> lags, MetricsWriter out) {
        StateMetrics metrics = new StateMetrics(broker, out);
        metrics.disks(snapshot.logDirs(), "total", File::getTotalSpace);
        metrics.disks(snapshot.logDirs(), "free", File::getUsableSpace);
        snapshot.cluster().ifPresent(metrics::cluster);
        metrics.partitions(snapshot.replicas().values().stream()
                .filter(ReplicaRow::isLeader)
                .toList());
        metrics.groups(lags);
        metrics.kminion(snapshot.replicas().values(), lags);
    }

    /** A directory whose disk does not answer has no sample; other metrics show whether it is offline. */
    private void disks(List<LogDirRow> directories, String name, ToLongFunction<File> bytes) {
        String metric = "moldau_log_dir_" + name + "_bytes";
        out.family(metric, Family.GAUGE, "Size of the disk of a log directory: " + name);
        for (LogDirRow directory : directories) {
            File file = new File(directory.name());
            if (file.getTotalSpace() > 0) {
                out.sample(metric).label("logDirectory", directory.name()).value(bytes.applyAsLong(file));
            }
        }
    }

    private void cluster(ClusterImage cluster) {
        out.family("kafka_brokers", Family.GAUGE, "Live brokers; only the controller has this");
        out.sample("kafka_brokers").value(cluster.brokers().size());
        out.family("kafka_broker_info", Family.GAUGE, "1 for each live broker; only the controller has this");
        for (BrokerRegistration broker : cluster.brokers().values()) {
            out.sample("kafka_broker_info")
                    .label("id", Integer.toString(broker.id()))
                    .label("address", broker.endpoints().get(0).hostAndPort())
                    .value(1);
        }
        out.family("kafka_topic_partitions", Family.GAUGE, "Partitions of a topic; only the controller has this");
        cluster.topics()
                .values()
                .forEach(topic -> out.sample("kafka_topic_partitions")
                        .label("topic", topic.name())
                        .value(topic.partitions().size()));
    }

    private void partitions(List<ReplicaRow> led) {
        column(led, "leader", "leader");
        column(led, "leader_is_preferred", "leader_is_preferred");
        partitions(led, "current_offset", "Offset of the next record that consumers get", ReplicaRow::highWatermark);
        partitions(led, "oldest_offset", "Offset of the oldest record", ReplicaRow::logStartOffset);
        column(led, "replicas", "replication_factor");
        column(led, "in_sync_replica", "isr_size");
        column(led, "under_replicated_partition", "under_replicated");
    }

    /** Writes a column of the relation {@code partitions}; true is 1. */
    private void column(List<ReplicaRow> led, String name, String column) {
        Function<PartitionRow, Row> projection = PartitionRow.VIEW.projection(List.of(column));
        partitions(led, name, PartitionRow.VIEW.relation().column(column).meaning(), replica -> {
            Object value = Objects.requireNonNull(
                    projection.apply(replica.asPartition(broker)).get(0));
            return value instanceof Boolean truth ? (truth ? 1 : 0) : (Long) value;
        });
    }

    private void partitions(List<ReplicaRow> led, String name, String help, ToLongFunction<ReplicaRow> value) {
        String metric = "kafka_topic_partition_" + name;
        out.family(metric, Family.GAUGE, help);
        for (ReplicaRow replica : led) {
            out.sample(metric);
            label(replica.partition());
            out.value(value.applyAsLong(replica));
        }
    }

    private void groups(List<GroupLag> lags) {
        groups(lags, "current_offset", "Committed offset of a group", PartitionLag::committed);
        groups(lags, "lag", "Records after the committed offset", PartitionLag::lag);
        groups(lags, "lag_seconds", "Age of the first record after the committed offset", PartitionLag::lagSeconds);
    }

    /** A partition without the value, because its leader is gone for example, has no sample. */
    private void groups(List<GroupLag> lags, String name, String help, Function<PartitionLag, @Nullable Long> value) {
        String metric = "kafka_consumergroup_" + name;
        out.family(metric, Family.GAUGE, help);
        for (GroupLag group : lags) {
            for (PartitionLag partition : group.partitions()) {
                Long known = value.apply(partition);
                if (known != null) {
                    out.sample(metric).label("consumergroup", group.group().group());
                    label(partition.partition());
                    out.value(known);
                }
            }
        }
    }

    /** The two metrics of KMinion that no other exporter has under a similar name with the same labels. */
    private void kminion(Collection<ReplicaRow> replicas, List<GroupLag> lags) {
        String lag = "kminion_kafka_consumer_group_topic_partition_lag";
        out.family(lag, Family.GAUGE, "Records after the committed offset");
        for (GroupLag group : lags) {
            for (PartitionLag partition : group.partitions()) {
                if (partition.lag() != null) {
                    out.sample(lag)
                            .label("group_id", group.group().group())
                            .label(
                                    "partition_id",
                                    Integer.toString(partition.partition().partition()))
                            .label("topic_name", partition.partition().topic())
                            .value(partition.lag());
                }
            }
        }
        Map<String, Long> sizes = new TreeMap<>();
        replicas.forEach(replica -> sizes.merge(replica.partition().topic(), replica.sizeInBytes(), Long::sum));
        String size = "kminion_kafka_topic_log_dir_size_total_bytes";
        out.family(
                size, Family.GAUGE, "Size of a topic's replicas on this broker; the sum of all brokers is the topic's");
        sizes.forEach(
                (topic, bytes) -> out.sample(size).label("topic_name", topic).value(bytes));
    }

    private void label(TopicPartition partition) {
        out.label("topic", partition.topic()).label("partition", Integer.toString(partition.partition()));
    }
}
