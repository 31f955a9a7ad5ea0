package io.moldau.cli.preflight;

import io.moldau.cli.diagnosis.ZooKeeperNodes;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.store.ClusterIdNode;
import io.moldau.controller.store.ConfigNode;
import io.moldau.controller.store.MalformedNodeException;
import io.moldau.controller.store.StorePaths;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The broker that is to be replaced, with all that could be read about it.
 *
 * @param broker its id; -1 if neither the file nor a log directory names one
 * @param cluster null if no broker answers
 * @param zooKeeper null if the broker has no ZooKeeper of its own, or if that cannot be read
 */
record Subject(
        boolean isBackToKafka,
        BrokerFile file,
        int broker,
        @Nullable LiveCluster cluster,
        @Nullable ZooKeeperNodes zooKeeper) {

    /** The program that takes over. */
    String successor() {
        return isBackToKafka ? "Kafka" : "Moldau";
    }

    /** What a node in ZooKeeper means; empty if it is missing or malformed, which {@link StoreChecks} reports. */
    <T> Optional<T> decoded(String path, Function<byte[], T> decoder) {
        try {
            return zooKeeper == null ? Optional.empty() : zooKeeper.node(path).map(node -> decoder.apply(node.data()));
        } catch (MalformedNodeException e) {
            return Optional.empty();
        }
    }

    /** The id of the cluster in the broker's ZooKeeper. */
    Optional<String> storedClusterId() {
        return decoded(StorePaths.CLUSTER_ID, ClusterIdNode::decode);
    }

    /** The settings that ZooKeeper has for a topic or a broker. */
    Map<String, String> stored(ConfigEntity entity) {
        return decoded(StorePaths.config(entity), data -> ConfigNode.decode(entity.path(), data))
                .orElse(Map.of());
    }

    /** The names of the topics in ZooKeeper. */
    List<String> storedTopics() {
        return zooKeeper == null ? List.of() : zooKeeper.children(StorePaths.TOPICS);
    }
}
