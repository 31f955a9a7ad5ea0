package io.moldau.report;

import io.moldau.admin.Admin;
import io.moldau.admin.ClusterDescription;
import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.Futures;
import io.moldau.admin.LogDirDescription;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.config.KeyTable;
import io.moldau.protocol.api.TopicPartition;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One broker with its disks, its replicas and its settings. What ACLs hide is null. */
public final class BrokerReport {

    private record Place(String logDir, long bytes) {}

    private BrokerReport() {}

    /**
     * The live broker with this id.
     *
     * @throws NotFoundException if there is none
     */
    public static BrokerDescription find(ClusterDescription cluster, int id) {
        return cluster.brokers().stream()
                .filter(broker -> broker.id() == id)
                .findFirst()
                .orElseThrow(() -> new NotFoundException("there is no live broker " + id + "; the live ones are "
                        + cluster.brokers().stream()
                                .map(broker -> Integer.toString(broker.id()))
                                .collect(Collectors.joining(", "))));
    }

    /**
     * Asks for the whole report, as JSON values.
     *
     * @throws NotFoundException if the broker is not live
     */
    public static Map<String, @Nullable Object> document(Admin admin, int id) {
        ClusterDescription cluster = Futures.await(admin.cluster());
        BrokerDescription broker = find(cluster, id);
        var version = admin.version(id);
        var config = Futures.ifPermitted(admin.configs().describe(ConfigResource.broker(id)));
        var directories = Futures.await(Futures.ifPermitted(admin.logs().directories(id)));
        Map<String, @Nullable Object> document = new LinkedHashMap<>(
                ClusterReport.brokers(cluster, List.of(broker)).maps().get(0));
        document.put("controller", cluster.controller() == id);
        document.put("version", Futures.await(version).orElse(null));
        document.put(
                "log_dirs",
                directories.map(found -> LogDirReport.list(found).maps()).orElse(null));
        document.put(
                "partitions",
                partitions(cluster, id, directories.orElse(List.of())).maps());
        document.put(
                "config",
                Futures.await(config)
                        .map(values -> ConfigReport.withDefaults(values, KeyTable.broker())
                                .maps())
                        .orElse(null));
        return document;
    }

    private static Listing partitions(ClusterDescription cluster, int id, List<LogDirDescription> directories) {
        Map<TopicPartition, Place> places = new HashMap<>();
        directories.forEach(directory -> directory.replicas().forEach((partition, log) -> {
            if (!log.future()) {
                places.put(partition, new Place(directory.path(), log.bytes()));
            }
        }));
        Listing listing = new Listing("topic", "partition", "leads", "in_sync", "log_dir", "bytes");
        for (TopicDescription topic : cluster.topics()) {
            for (PartitionDescription each : topic.partitions()) {
                if (each.replicas().contains(id)) {
                    Place place = places.get(new TopicPartition(topic.name(), each.partition()));
                    listing.row(
                            topic.name(),
                            each.partition(),
                            each.leader() == id,
                            each.inSync().contains(id),
                            place == null ? null : place.logDir(),
                            place == null ? null : place.bytes());
                }
            }
        }
        return listing;
    }
}
