package io.moldau.cli.process;

import static io.moldau.cli.process.KraftNode.ADVERTISED;
import static io.moldau.cli.process.KraftNode.LISTENERS;
import static io.moldau.cli.process.KraftNode.items;

import io.moldau.cli.common.Failure;
import io.moldau.config.BrokerConfig;
import io.moldau.config.Feature;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Gives settings that were written for Apache's container image their meaning there. */
final class ContainerSettings {

    private static final String ZOOKEEPER = "zookeeper.connect";
    private static final String PROTOCOLS = "group.coordinator.rebalance.protocols";

    /** Compose files set these to nothing to say that they are not set. */
    private static final List<String> MAY_BE_BLANK = List.of(ZOOKEEPER, LISTENERS, ADVERTISED);

    private ContainerSettings() {}

    /**
     * The settings of the broker.
     *
     * @param warnings receives a line for each setting that is left out
     * @throws Failure if they describe a KRaft node for which Moldau has no counterpart
     */
    static Map<String, String> of(Map<String, String> given, Consumer<String> warnings) {
        Map<String, String> settings = BrokerConfig.withoutHarmlessErrors(given, warnings);
        MAY_BE_BLANK.forEach(key -> settings.computeIfPresent(key, (same, value) -> value.isBlank() ? null : value));
        if (!settings.containsKey(LISTENERS)) {
            settings.putIfAbsent(ADVERTISED, "PLAINTEXT://localhost:9092");
            settings.put(LISTENERS, settings.getOrDefault(ADVERTISED, "").replaceAll("://[^,]*:", "://0.0.0.0:"));
        }
        if (!settings.containsKey("log.dir")) {
            settings.putIfAbsent("log.dirs", "/var/lib/kafka/data");
        }
        boolean hasZooKeeper = settings.containsKey(ZOOKEEPER);
        boolean hasQuorum = !items(settings, KraftNode.QUORUM).isEmpty();
        KraftNode node = new KraftNode(settings);
        // A quorum without KRaft's roles may have taken a cluster over from Kafka's ZooKeeper.
        if (!hasZooKeeper && (!hasQuorum || node.hasRoles())) {
            takeKafka4Defaults(settings);
        }
        if (hasZooKeeper || hasQuorum) {
            node.dropController();
        } else if (node.isOneOfSeveral()) {
            node.joinQuorum(warnings);
        } else {
            node.standAlone();
            settings.putIfAbsent("offsets.topic.replication.factor", "1");
            settings.putIfAbsent("transaction.state.log.replication.factor", "1");
            settings.putIfAbsent("transaction.state.log.min.isr", "1");
        }
        return settings;
    }

    /** No Kafka with ZooKeeper will take such a node over. */
    private static void takeKafka4Defaults(Map<String, String> settings) {
        boolean mayAssign = !settings.containsKey(PROTOCOLS)
                || items(settings, PROTOCOLS).stream().anyMatch("consumer"::equalsIgnoreCase);
        settings.remove(PROTOCOLS);
        settings.putIfAbsent(Feature.GROUPS.key(), mayAssign ? "1" : "0");
        settings.putIfAbsent(Feature.SHARE.key(), "1");
        settings.putIfAbsent(Feature.PARTITIONS.key(), "1");
        settings.putIfAbsent(Feature.TRANSACTIONS.key(), "2");
        // KRaft generates no ids, so it reserves none.
        settings.putIfAbsent("node.id", "1");
        if (!settings.getOrDefault("broker.id", "").startsWith("-")) {
            settings.putIfAbsent("broker.id.generation.enable", "false");
        }
    }
}
