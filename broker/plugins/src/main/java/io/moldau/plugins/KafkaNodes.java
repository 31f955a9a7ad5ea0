package io.moldau.plugins;

import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.controller.cluster.BrokerRegistration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;

/** The cluster's metadata in Kafka's classes, with the addresses of one listener. */
final class KafkaNodes {

    private KafkaNodes() {}

    /** Empty if the broker is not live or lacks the listener. */
    static Optional<Node> find(Map<Integer, BrokerRegistration> brokers, int id, String listener) {
        BrokerRegistration broker = brokers.get(id);
        return broker == null
                ? Optional.empty()
                : broker.endpoint(listener).map(at -> new Node(id, at.host(), at.port(), broker.rack()));
    }

    /** Takes a step for each partition. */
    static Cluster cluster(
            String clusterId,
            String listener,
            int controllerId,
            Map<Integer, BrokerRegistration> brokers,
            Map<String, Collection<PartitionMetadata>> topics) {
        Map<Integer, Node> live = new HashMap<>();
        brokers.keySet().forEach(id -> find(brokers, id, listener).ifPresent(node -> live.put(id, node)));
        IntFunction<Node> node = id -> live.containsKey(id) ? live.get(id) : new Node(id, "", -1);
        List<PartitionInfo> partitions = new ArrayList<>();
        topics.forEach((name, topic) -> topic.forEach(each -> partitions.add(new PartitionInfo(
                name,
                each.partition(),
                node.apply(each.leader()),
                nodes(each.replicas(), node),
                nodes(each.isr(), node),
                nodes(each.offlineReplicas(), node)))));
        Set<String> internal =
                topics.keySet().stream().filter(InternalTopics::contains).collect(Collectors.toSet());
        return new Cluster(clusterId, live.values(), partitions, Set.of(), internal, live.get(controllerId));
    }

    private static Node[] nodes(List<Integer> ids, IntFunction<Node> node) {
        return ids.stream().map(node::apply).toArray(Node[]::new);
    }
}
