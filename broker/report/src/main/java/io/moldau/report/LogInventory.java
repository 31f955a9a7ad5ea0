package io.moldau.report;

import io.moldau.admin.Admin;
import io.moldau.admin.ClusterDescription;
import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.Futures;
import io.moldau.admin.StoredLog;
import io.moldau.admin.StrayAdmin.BrokerLogs;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The strays of a cluster beside its topics and the logs of some of its replicas, as the brokers report them.
 *
 * @param logs by partition, broker and name
 * @param unknown why a broker has reported nothing: one that is live, or has replicas
 * @param offline the log directories that a broker cannot read, if there are any
 */
public record LogInventory(
        ClusterDescription cluster,
        List<StoredLog> logs,
        SortedMap<Integer, String> unknown,
        SortedMap<Integer, List<String>> offline) {

    /** Asks every live broker for its strays, and for its logs of these partitions. */
    public static LogInventory take(Admin admin, Collection<TopicPartition> replicas) {
        ClusterDescription cluster = Futures.await(admin.cluster());
        SortedMap<Integer, CompletableFuture<BrokerLogs>> answers = new TreeMap<>();
        for (BrokerDescription broker : cluster.brokers()) {
            answers.put(broker.id(), admin.strays().describe(broker.id(), replicas));
        }
        var all = new LogInventory(cluster, new ArrayList<>(), new TreeMap<>(), new TreeMap<>());
        cluster.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .flatMap(partition -> partition.replicas().stream())
                .filter(broker -> !answers.containsKey(broker))
                .forEach(broker -> all.unknown.put(broker, "broker " + broker + " is not live"));
        answers.forEach(all::add);
        all.logs.sort(Comparator.comparing(StoredLog::partition)
                .thenComparingInt(StoredLog::broker)
                .thenComparingLong(StoredLog::setAsideMs)
                .thenComparing(StoredLog::directory));
        return all;
    }

    private void add(int broker, CompletableFuture<BrokerLogs> answer) {
        try {
            BrokerLogs found = Futures.await(answer);
            logs.addAll(found.logs());
            if (!found.offlineLogDirs().isEmpty()) {
                offline.put(broker, found.offlineLogDirs());
            }
        } catch (ApiException e) {
            if (e.error() == ErrorCode.UNSUPPORTED_VERSION) {
                unknown.put(broker, "broker " + broker + " is Kafka or an earlier release of Moldau");
            } else if (e.error().isRetriable()) {
                unknown.put(broker, String.valueOf(e.getMessage()));
            } else {
                throw e;
            }
        }
    }

    /** The logs that no replica uses. */
    public List<StoredLog> strays() {
        return logs.stream().filter(StoredLog::isStray).toList();
    }

    /** The log that the replica on a broker uses. */
    public Optional<StoredLog> replica(TopicPartition partition, int broker) {
        return logs.stream()
                .filter(log -> !log.isStray()
                        && log.broker() == broker
                        && log.partition().equals(partition))
                .findFirst();
    }

    /** The log that lies in the place of a partition on a broker, whether or not a replica uses it. */
    public Optional<StoredLog> inPlace(TopicPartition partition, int broker) {
        return replica(partition, broker)
                .or(() -> strays().stream()
                        .filter(log -> log.broker() == broker && log.partition().equals(partition) && isInPlace(log))
                        .findFirst());
    }

    /** The other strays of the same partition and topic id. */
    public List<StoredLog> copiesOf(StoredLog stray) {
        return strays().stream()
                .filter(log -> !log.equals(stray)
                        && log.partition().equals(stray.partition())
                        && log.topicId().equals(stray.topicId()))
                .toList();
    }

    /** The topic of this name. */
    public Optional<TopicDescription> topic(String name) {
        return cluster.topics().stream()
                .filter(topic -> topic.name().equals(name))
                .findFirst();
    }

    /** The partition of this name. */
    public Optional<PartitionDescription> partition(TopicPartition id) {
        return topic(id.topic()).stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.partition() == id.partition())
                .findFirst();
    }

    /** Whether a log has the id of the cluster's topic of this name; null without such a topic, or without an id. */
    public @Nullable Boolean hasIdOf(String topic, StoredLog log) {
        return log.topicId().equals(Uuid.ZERO)
                ? null
                : topic(topic).map(found -> found.id().equals(log.topicId())).orElse(null);
    }

    /** Why there may be further strays, a sentence for each cause. */
    public List<String> gaps() {
        List<String> gaps = new ArrayList<>(unknown.values());
        offline.forEach((broker, dirs) -> gaps.add("broker " + broker + " cannot read " + String.join(", ", dirs)));
        return gaps;
    }

    /** One row for each of these strays. */
    public Listing list(List<StoredLog> strays) {
        Listing listing = new Listing(
                "broker",
                "log_dir",
                "directory",
                "topic",
                "partition",
                "topic_id",
                "current_topic_id",
                "start_offset",
                "end_offset",
                "leader_epoch",
                "bytes",
                "last_record",
                "in_place",
                "set_aside",
                "reason");
        for (StoredLog log : strays) {
            listing.row(
                    log.broker(),
                    log.logDir(),
                    log.directory(),
                    log.partition().topic(),
                    log.partition().partition(),
                    log.topicId().equals(Uuid.ZERO) ? null : log.topicId().toString(),
                    hasIdOf(log.partition().topic(), log),
                    log.startOffset(),
                    log.endOffset(),
                    log.highestEpoch(),
                    log.bytes(),
                    time(log.lastTimestampMs()),
                    isInPlace(log),
                    time(log.setAsideMs()),
                    log.reason());
        }
        return listing;
    }

    /** A log that is set aside has a suffix after the name of its partition. */
    private static boolean isInPlace(StoredLog log) {
        return log.directory()
                .equals(log.partition().topic() + "-" + log.partition().partition());
    }

    /** A time to the second; null for a negative one. */
    public static @Nullable String time(long ms) {
        return ms < 0
                ? null
                : Instant.ofEpochMilli(ms).truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
