package io.moldau.server.logging;

import static java.util.Map.entry;

import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import java.util.List;
import java.util.Map;

/** The names under which operators and their tools know Kafka's loggers. */
final class KafkaLoggers {

    private static final String BROKER = "io.moldau.broker.";
    private static final String CONTROLLER = "io.moldau.controller.";

    /** The loggers that do the work of each; the first one has the level that is shown. */
    static final Map<String, List<String>> OURS = Map.ofEntries(
            entry("kafka", List.of("io.moldau", "kafka")),
            entry("org.apache.kafka", List.of("io.moldau.protocol")),
            entry("org.apache.kafka.common.network.Selector", List.of(BROKER + "network")),
            entry(
                    "org.apache.kafka.common.security",
                    List.of("io.moldau.protocol.security", BROKER + "network.Authenticator")),
            entry("org.apache.kafka.controller", List.of(CONTROLLER + "active", CONTROLLER + "publish")),
            entry("kafka.controller", List.of(CONTROLLER + "active", CONTROLLER + "publish")),
            entry("kafka.controller.KafkaController", List.of(CONTROLLER + "active")),
            entry("kafka.cluster", List.of(BROKER + "partition")),
            entry("kafka.cluster.Partition", List.of(BROKER + "partition")),
            entry("kafka.coordinator", List.of(BROKER + "coordinator")),
            entry("kafka.coordinator.group", List.of(BROKER + "coordinator.group")),
            entry("kafka.coordinator.group.GroupCoordinator", List.of(BROKER + "coordinator.group")),
            entry("kafka.coordinator.group.GroupMetadataManager", List.of(BROKER + "coordinator")),
            entry("kafka.coordinator.transaction", List.of(BROKER + "coordinator.txn")),
            entry("kafka.coordinator.transaction.TransactionCoordinator", List.of(BROKER + "coordinator.txn")),
            entry("kafka.log", List.of(BROKER + "log")),
            entry("kafka.log.LogCleaner", List.of(BROKER + "log.clean", BROKER + "log.LogCompaction")),
            entry("kafka.log.LogManager", List.of(BROKER + "log.store")),
            entry("kafka.log.UnifiedLog", List.of(BROKER + "log")),
            entry("kafka.network", List.of(BROKER + "network")),
            entry("kafka.network.Processor", List.of(BROKER + "network")),
            entry("kafka.network.RequestChannel$", List.of(BROKER + "network.Request")),
            entry("kafka.network.SocketServer", List.of(BROKER + "network.SocketServer")),
            entry("kafka.security", List.of(BROKER + "security")),
            entry("kafka.security.authorizer.AclAuthorizer", List.of(BROKER + "security.acl")),
            entry("kafka.server", List.of("io.moldau.broker")),
            entry("kafka.server.KafkaApis", List.of(BROKER + "api", BROKER + "network.Request")),
            entry("kafka.server.KafkaServer", List.of(BROKER + "Broker", BROKER + "control")),
            entry("kafka.server.ReplicaFetcherThread", List.of(BROKER + "replication")),
            entry("kafka.server.ReplicaManager", List.of(BROKER + "partition")),
            entry("kafka.zk", List.of(CONTROLLER + "store.zookeeper")),
            entry("kafka.zookeeper", List.of(CONTROLLER + "store.zookeeper")),
            entry("kafka.zookeeper.ZooKeeperClient", List.of(CONTROLLER + "store.zookeeper")),
            entry(Request.LOGGER, List.of(Request.LOGGER)),
            entry(Access.LOGGER, List.of(Access.LOGGER)),
            entry("state.change.logger", List.of("state.change.logger")));

    private KafkaLoggers() {}
}
