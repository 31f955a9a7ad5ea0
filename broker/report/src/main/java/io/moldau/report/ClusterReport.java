package io.moldau.report;

import io.moldau.admin.Admin;
import io.moldau.admin.ClusterDescription;
import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.Futures;
import io.moldau.admin.PartialResult;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.protocol.relations.BrokerRow;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The brokers of a cluster, its controller, and the health of its partitions.
 *
 * @param versions of Moldau, by broker; Kafka's brokers have none
 * @param features the levels in force, by name
 * @param minimumsKnown false if ACLs hide the min.insync.replicas of a topic; {@code health} then assumes 1 for it
 */
public record ClusterReport(
        ClusterDescription cluster,
        PartitionHealth health,
        SortedMap<Integer, String> versions,
        SortedMap<String, Integer> features,
        boolean minimumsKnown) {

    /** Asks for the current state. */
    public static ClusterReport of(Admin admin) {
        ClusterDescription cluster = Futures.await(admin.cluster());
        List<String> names =
                cluster.topics().stream().map(TopicDescription::name).toList();
        Map<Integer, CompletableFuture<Optional<String>>> asked = new HashMap<>();
        cluster.brokers().forEach(broker -> asked.put(broker.id(), admin.version(broker.id())));
        SortedMap<Integer, String> versions = new TreeMap<>();
        asked.forEach((id, answer) -> answer.join().ifPresent(version -> versions.put(id, version)));
        SortedMap<String, Integer> features = new TreeMap<>();
        Futures.await(admin.features().offers()).forEach(offer -> features.put(offer.name(), offer.level()));
        Optional<Map<String, Integer>> minimums =
                Futures.await(Futures.ifPermitted(admin.configs().minInSyncReplicas(names)));
        return new ClusterReport(
                cluster,
                PartitionHealth.of(cluster.topics(), minimums.orElse(Map.of())),
                versions,
                features,
                minimums.isPresent());
    }

    /** One row for each live broker. */
    public Listing brokers() {
        return brokers(cluster, cluster.brokers());
    }

    static Listing brokers(ClusterDescription cluster, List<BrokerDescription> brokers) {
        return Listing.of(
                        BrokerRow.VIEW,
                        brokers.stream().map(broker -> row(cluster, broker)),
                        "broker",
                        "address",
                        "rack",
                        "leads",
                        "replicas")
                .orElse("rack", "-");
    }

    private static BrokerRow row(ClusterDescription cluster, BrokerDescription broker) {
        return new BrokerRow(
                broker.id(),
                broker.host() + ":" + broker.port(),
                broker.rack(),
                true,
                broker.id() == cluster.controller(),
                count(cluster, partition -> partition.leader() == broker.id()),
                count(cluster, partition -> partition.replicas().contains(broker.id())));
    }

    /** One row for each broker that did not answer. */
    public static Listing missing(PartialResult<?> answers) {
        Listing missing = new Listing("broker", "reason");
        answers.missing().forEach(missing::row);
        return missing;
    }

    private static long count(ClusterDescription cluster, Predicate<PartitionDescription> wanted) {
        return cluster.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(wanted)
                .count();
    }

    /** The whole report as JSON values. */
    public Map<String, @Nullable Object> document() {
        Map<String, @Nullable Object> document = new LinkedHashMap<>();
        document.put("cluster", cluster.id());
        document.put("controller", cluster.controller());
        document.put("brokers", brokers().maps());
        document.put("partitions", health.partitions());
        document.put("under_replicated", health.underReplicated());
        document.put("offline", health.offline());
        document.put("below_min_in_sync", minimumsKnown ? health.belowMinInSync() : null);
        document.put("versions", versions);
        document.put("features", features);
        return document;
    }
}
