package io.moldau.embedded.runtime;

import io.moldau.config.BrokerConfig;
import io.moldau.config.Feature;
import io.moldau.config.TopicCreationConfig;
import io.moldau.embedded.EmbeddedCluster;
import io.moldau.embedded.Security;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The configuration of a test's brokers: defaults that spare the test waiting, then its own settings. */
final class BrokerSettings {

    /** Between the brokers of a secured cluster, so that they need no handshakes and no ACLs. */
    private static final String INTERNAL = "INTERNAL";

    private static final int MAX_REPLICAS = 3;
    private static final List<String> FIXED = List.of(
            "broker.id",
            "node.id",
            "listeners",
            "advertised.listeners",
            "listener.security.protocol.map",
            "inter.broker.listener.name",
            "security.inter.broker.protocol",
            "log.dir",
            "log.dirs",
            "zookeeper.connect",
            "quorum.voters",
            "controller.quorum.voters",
            "process.roles");

    private final Security security;
    private final Path directory;
    private final Map<String, String> shared;

    BrokerSettings(EmbeddedCluster.Plan plan, Credentials credentials, Path directory) {
        for (String key : FIXED) {
            if (plan.settings().containsKey(key)) {
                throw new IllegalArgumentException(
                        "the cluster sets " + key + " itself; choose the brokers, the ports and the security instead");
            }
        }
        this.security = plan.security();
        this.directory = directory;
        this.shared = new HashMap<>(credentials.ofBroker());
        String replicas = Integer.toString(Math.min(plan.ports().size(), MAX_REPLICAS));
        shared.put("default.replication.factor", replicas);
        shared.put("offsets.topic.replication.factor", replicas);
        shared.put("offsets.topic.num.partitions", "3");
        shared.put("transaction.state.log.replication.factor", replicas);
        shared.put("transaction.state.log.num.partitions", "3");
        shared.put("transaction.state.log.min.isr", "1");
        shared.put("group.initial.rebalance.delay.ms", "0");
        shared.put(TopicCreationConfig.GROW, "true");
        shared.put(Feature.GROUPS.key(), "1");
        shared.put(Feature.SHARE.key(), "1");
        shared.put(Feature.PARTITIONS.key(), "1");
        shared.put("replica.lag.time.max.ms", "10000");
        shared.put("log.index.size.max.bytes", "1048576");
        shared.put("log.cleaner.dedupe.buffer.size", "4194304");
        shared.put("moldau.query.enable", "false");
        shared.put("moldau.rules.interval.ms", "0");
        // A debugger may suspend one broker's threads.
        shared.put("moldau.broker.hang.timeout.ms", "0");
        // Nothing connects to it. Without the key, each broker would count as a cluster of its own.
        shared.put("zookeeper.connect", "memory.invalid:2181");
        if (security != Security.PLAINTEXT) {
            shared.put("inter.broker.listener.name", INTERNAL);
            shared.put("listener.security.protocol.map", security + ":" + security + "," + INTERNAL + ":PLAINTEXT");
        }
        shared.putAll(plan.settings());
        if (shared.containsKey("authorizer.class.name")) {
            // The brokers are anonymous to each other.
            shared.merge(
                    "super.users", "User:ANONYMOUS;User:" + EmbeddedCluster.ADMIN, (own, ours) -> own + ";" + ours);
        }
    }

    /** How many replicas a new topic gets while all brokers run. */
    int replicas() {
        return Integer.parseInt(
                shared.getOrDefault("default.replication.factor", "1").strip());
    }

    /** The listener on which the cluster's own requests need no credentials. */
    String openListener() {
        return security == Security.PLAINTEXT ? security.name() : INTERNAL;
    }

    /** @param port of the clients' listener; 0 for any that is free */
    BrokerConfig of(int id, int port) {
        Map<String, String> settings = new HashMap<>(shared);
        String internal = security == Security.PLAINTEXT ? "" : "," + INTERNAL + "://" + RunningCluster.HOST + ":0";
        settings.put("broker.id", Integer.toString(id));
        settings.put("listeners", security + "://" + RunningCluster.HOST + ":" + port + internal);
        settings.put("log.dirs", directory.resolve("broker-" + id).toString());
        BrokerConfig config = BrokerConfig.of(settings);
        NoPlugins.require(config);
        return config;
    }
}
