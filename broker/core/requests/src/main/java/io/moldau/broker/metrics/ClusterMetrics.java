package io.moldau.broker.metrics;

import com.codahale.metrics.Gauge;
import io.moldau.controller.active.ControllerEvent;
import io.moldau.controller.active.ControllerMetrics;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.publish.ChannelMetrics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * The metrics of the controller. Every broker has them; the cluster-wide gauges are 0 unless it is the controller. On
 * the metrics thread.
 */
public final class ClusterMetrics {

    /** "None": this cluster was not migrated to another kind of metadata store. */
    private static final int NO_MIGRATION = 4;

    private final ChannelMetrics sent;
    private final MetricTable table;
    private final MetricGroup channels;

    /** The brokers whose requests have metrics. */
    private final Map<Integer, ChannelMetrics.Requests> receivers = new HashMap<>();

    public ClusterMetrics(ControllerMetrics controller, ChannelMetrics sent, MetricTable table) {
        this.sent = sent;
        this.table = table;
        this.channels = table.group("kafka.controller", "ControllerChannelManager");
        cluster(table.group("kafka.controller", "KafkaController"));
        decisions(controller, table);
        channels.gauge(
                "TotalQueueSize",
                () -> sent.byBroker().values().stream()
                        .mapToInt(ChannelMetrics.Requests::waiting)
                        .sum());
    }

    /**
     * Adds the metrics of brokers to which the controller has connected, and removes those of brokers that are gone.
     */
    public void update() {
        Map<Integer, ChannelMetrics.Requests> current = Map.copyOf(sent.byBroker());
        receivers.entrySet().removeIf(known -> {
            // A broker that has registered again gets new request metrics.
            boolean gone = current.get(known.getKey()) != known.getValue();
            if (gone) {
                String id = known.getKey().toString();
                table.remove(channels.name("QueueSize", "broker-id", id));
                table.remove(channels.name("RequestRateAndQueueTimeMs", "broker-id", id));
            }
            return gone;
        });
        current.forEach((broker, requests) -> {
            if (receivers.put(broker, requests) == null) {
                String id = broker.toString();
                channels.gauge("QueueSize", requests::waiting, "broker-id", id);
                channels.timer("RequestRateAndQueueTimeMs", () -> List.of(requests.queueing()), "broker-id", id);
            }
        });
    }

    private void cluster(MetricGroup controller) {
        controller.gauge("ActiveControllerCount", of(cluster -> 1));
        controller.gauge(
                "OfflinePartitionsCount",
                of(cluster -> count(cluster, partition -> partition.isLedBy(LeaderAndIsr.NO_LEADER))));
        controller.gauge(
                "PreferredReplicaImbalanceCount",
                of(cluster -> count(cluster, partition -> !partition.isLedBy(partition.preferredLeader()))));
        controller.gauge("GlobalTopicCount", of(cluster -> cluster.topics().size()));
        controller.gauge("GlobalPartitionCount", of(ClusterImage::partitionCount));
        controller.gauge("ActiveBrokerCount", of(cluster -> cluster.brokers().size()));
        controller.gauge("TopicsToDeleteCount", of(cluster -> cluster.deleting().size()));
        controller.gauge("ReplicasToDeleteCount", of(ClusterMetrics::replicasToDelete));
        controller.gauge("ZkMigrationState", () -> NO_MIGRATION);
        // Decisions take too little time to be seen; deletions are retried until they succeed; brokers are not fenced.
        for (String unused : List.of(
                "ControllerState",
                "FencedBrokerCount",
                "TopicsIneligibleToDeleteCount",
                "ReplicasIneligibleToDeleteCount")) {
            controller.gauge(unused, () -> 0);
        }
    }

    private static void decisions(ControllerMetrics metrics, MetricTable table) {
        MetricGroup stats = table.group("kafka.controller", "ControllerStats");
        stats.meter("UncleanLeaderElectionsPerSec", metrics::uncleanElections);
        for (ControllerEvent event : ControllerEvent.values()) {
            stats.timer(event.metricName(), () -> List.of(metrics.handling(event)));
        }
        MetricGroup events = table.group("kafka.controller", "ControllerEventManager");
        events.gauge("EventQueueSize", metrics::waiting);
        events.times("EventQueueTimeMs", () -> List.of(metrics.queueing()));
    }

    private Gauge<Integer> of(ToIntFunction<ClusterImage> value) {
        return () -> table.snapshot().cluster().map(value::applyAsInt).orElse(0);
    }

    /** Counts partitions, except those of topics that are being deleted. */
    private static int count(ClusterImage cluster, Predicate<PartitionImage> which) {
        return (int) cluster.topics().values().stream()
                .filter(topic -> !cluster.deleting().contains(topic.name()))
                .flatMap(topic -> topic.partitions().values().stream())
                .filter(which)
                .count();
    }

    private static int replicasToDelete(ClusterImage cluster) {
        return cluster.deleting().stream()
                .flatMap(name -> Stream.ofNullable(cluster.topic(name)))
                .map(TopicImage::partitions)
                .flatMap(partitions -> partitions.values().stream())
                .mapToInt(partition -> partition.replicas().size())
                .sum();
    }
}
