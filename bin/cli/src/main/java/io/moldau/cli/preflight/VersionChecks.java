package io.moldau.cli.preflight;

import io.moldau.config.ConfigException;
import io.moldau.config.ConfigSource;
import io.moldau.config.InterBrokerProtocol;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.transport.client.OldestReleases;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Whether Moldau can share the cluster with the Kafka brokers that run in it. */
record VersionChecks(Subject subject, Report report) {

    /** Where a KRaft controller notes how far it has copied the cluster (KIP-866). */
    static final String KRAFT_MIGRATION = "/migration";

    private static final String PROTOCOL = InterBrokerProtocol.KEY;
    private static final String ROLES = "process.roles";
    private static final String MIGRATES = "zookeeper.metadata.migration.enable";

    /** The keys of Kafka 2 that clients notice, each with what has taken its place. */
    private static final Map<String, String> REMOVED = Map.of(
            "port", "listeners",
            "host.name", "listeners",
            "advertised.port", "advertised.listeners",
            "advertised.host.name", "advertised.listeners",
            "quota.producer.default", "a stored default of producer_byte_rate",
            "quota.consumer.default", "a stored default of consumer_byte_rate");

    /** Reports a cluster that uses KRaft. Nothing else matters then, and most other checks would mislead. */
    static boolean findKRaft(BrokerFile file, @Nullable LiveCluster cluster, Report report) {
        List<Integer> brokers = cluster == null
                ? List.of()
                : cluster.kafkaBrokers().stream()
                        .filter(id -> !cluster.value(id, ROLES).isEmpty())
                        .toList();
        if (brokers.isEmpty() && file.value(ROLES).isEmpty()) {
            return false;
        }
        report.obstacle(
                "kraft",
                "Kafka runs in KRaft mode: " + ROLES + " is set "
                        + (brokers.isEmpty() ? "in " + file.path() : "on " + LiveCluster.named(brokers)),
                "Moldau joins only clusters in ZooKeeper mode, and does not take over the disks of a KRaft broker",
                "start a new Moldau cluster, and copy the topics and offsets to it with MirrorMaker 2");
        report.gap("everything else: it does not apply to KRaft");
        return true;
    }

    /** Notes which software the brokers run. */
    static void describe(@Nullable LiveCluster cluster, Report report) {
        if (cluster != null) {
            report.examined("Cluster: " + cluster.facts().cluster().id() + ", "
                    + cluster.facts().summary());
            cluster.brokers().stream()
                    .collect(Collectors.groupingBy(id -> software(cluster, id), TreeMap::new, Collectors.toList()))
                    .forEach((software, ids) ->
                            report.examined("Version: " + software + " on " + LiveCluster.named(ids)));
        }
    }

    private static String software(LiveCluster cluster, int broker) {
        if (cluster.isMoldau(broker)) {
            return "Moldau";
        } else if (!cluster.settings().containsKey(broker)) {
            return "unknown";
        }
        // Kafka does not say its release, but the default of its protocol has that number.
        return "Kafka"
                + cluster.value(broker, PROTOCOL, ConfigSource.DEFAULT_CONFIG)
                        .map(latest -> " " + latest.replaceFirst("-IV.*", ""))
                        .orElse("")
                + " with " + PROTOCOL + "=" + cluster.value(broker, PROTOCOL);
    }

    void examine() {
        LiveCluster cluster = subject.cluster();
        if (cluster != null) {
            neighbours(cluster);
            recordFormats(cluster);
            removedKeys(cluster);
        }
        protocols(subject, report);
        migration();
    }

    private void neighbours(LiveCluster cluster) {
        List<Integer> old = cluster.kafkaBrokers().stream()
                .filter(id -> !cluster.offers(id, ApiKey.DESCRIBE_CLUSTER))
                .toList();
        if (!old.isEmpty()) {
            report.obstacle(
                    "kafka_version",
                    LiveCluster.named(old) + ": Kafka is older than " + OldestReleases.KAFKA,
                    "Moldau does not start beside such a broker",
                    Report.clause(OldestReleases.KAFKA_REMEDY));
        }
    }

    /**
     * Without the key, Moldau takes the protocol from ZooKeeper, where Kafka 3.0 to 3.2 look like 2.8; but they ignore
     * the record format of a topic, which 2.8 obeys (KIP-724).
     */
    private void recordFormats(LiveCluster cluster) {
        String running = cluster.value(subject.broker(), PROTOCOL);
        boolean isMistaken = subject.file().value(PROTOCOL).isEmpty()
                && protocol(running)
                        .filter(own -> own.isAtLeast(3, 0) && !own.isAtLeast(3, 3))
                        .isPresent();
        boolean hasOldFormat = Stream.concat(
                        Stream.of(subject.file().value("log.message.format.version")),
                        subject.storedTopics().stream()
                                .map(topic -> subject.stored(ConfigEntity.topic(topic))
                                        .getOrDefault("message.format.version", "")))
                .anyMatch(format ->
                        protocol(format).filter(old -> !old.isAtLeast(0, 11)).isPresent());
        if (isMistaken && hasOldFormat) {
            report.obstacle(
                    "record_format",
                    "a message.format.version is below 0.11, and " + PROTOCOL + " is not set",
                    "this Kafka ignores the format; Moldau would write it, and refuse headers and idempotent producers",
                    "set " + PROTOCOL + "=" + running + " in the file");
        }
    }

    /** Only Kafka 2 has a value for {@code port}; later releases ignore these keys, as Moldau does. */
    private void removedKeys(LiveCluster cluster) {
        BrokerFile file = subject.file();
        if (cluster.value(subject.broker(), "port").isEmpty()) {
            return;
        }
        new TreeMap<>(REMOVED).forEach((key, successor) -> {
            String value = file.value(key);
            if (!value.isEmpty() && file.value(successor).isEmpty() && !(key.equals("port") && value.equals("9092"))) {
                report.obstacle(
                        "removed_key",
                        key + " has an effect only before Kafka 3.0",
                        "Moldau ignores the key, so clients would find another address, or lose their quotas",
                        "replace it with " + successor);
            }
        });
    }

    /** Reports the file and the Kafka brokers whose protocol is too old to share a cluster with Moldau. */
    static void protocols(Subject subject, Report report) {
        Map<String, List<String>> places = new TreeMap<>();
        places.put(
                subject.file().value(PROTOCOL),
                new ArrayList<>(List.of("in " + subject.file().path())));
        LiveCluster cluster = subject.cluster();
        if (cluster != null) {
            cluster.kafkaBrokers().stream()
                    .collect(Collectors.groupingBy(id -> cluster.value(id, PROTOCOL)))
                    .forEach((value, ids) -> places.computeIfAbsent(value, any -> new ArrayList<>())
                            .add("on " + LiveCluster.named(ids)));
        }
        places.forEach((value, where) -> protocol(value)
                .filter(protocol -> !protocol.isSupported())
                .ifPresent(protocol -> report.obstacle(
                        "protocol_version",
                        PROTOCOL + "=" + value + " " + String.join(" and ", where),
                        "Moldau does not run with a protocol below " + InterBrokerProtocol.LOWEST,
                        Report.clause(InterBrokerProtocol.REMEDY))));
    }

    /** Empty for a value that is not set, or that the validation of the file refuses. */
    static Optional<InterBrokerProtocol> protocol(String value) {
        try {
            return Optional.of(InterBrokerProtocol.parse(value));
        } catch (ConfigException e) {
            return Optional.empty();
        }
    }

    private void migration() {
        List<String> signs = new ArrayList<>();
        LiveCluster cluster = subject.cluster();
        if (Boolean.parseBoolean(subject.file().value(MIGRATES))) {
            signs.add(MIGRATES + "=true in " + subject.file().path());
        }
        if (cluster != null) {
            List<Integer> brokers = cluster.kafkaBrokers().stream()
                    .filter(id -> Boolean.parseBoolean(cluster.value(id, MIGRATES)))
                    .toList();
            if (!brokers.isEmpty()) {
                signs.add(MIGRATES + "=true on " + LiveCluster.named(brokers));
            }
        }
        if (subject.decoded(KRAFT_MIGRATION, data -> true).isPresent()) {
            signs.add("ZooKeeper has the node " + KRAFT_MIGRATION);
        }
        if (!signs.isEmpty()) {
            report.obstacle(
                    "kraft_migration",
                    "a migration to KRaft has begun: " + String.join("; ", signs),
                    "Moldau cannot follow a KRaft controller",
                    "revert the migration as Kafka's manual says: stop the KRaft controllers, delete the nodes"
                            + " /controller and " + KRAFT_MIGRATION + ", and restart the brokers without " + MIGRATES);
        }
    }
}
