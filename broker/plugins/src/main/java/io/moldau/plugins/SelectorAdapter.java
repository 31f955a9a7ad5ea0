package io.moldau.plugins;

import io.moldau.broker.api.fetch.ReplicaSelectorPort;
import io.moldau.broker.partition.ReplicaChoice;
import io.moldau.config.BrokerConfig;
import io.moldau.config.PluginConfig;
import java.util.HashSet;
import java.util.List;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.replica.ClientMetadata;
import org.apache.kafka.common.replica.PartitionView;
import org.apache.kafka.common.replica.ReplicaSelector;
import org.apache.kafka.common.replica.ReplicaView;

/** Runs a {@link ReplicaSelector}. */
final class SelectorAdapter implements Adapter {

    @Override
    public void configure(PluginHost host, int brokerId, String clusterId, BrokerConfig config) {
        PluginConfig.of(config.settings())
                .single("replica.selector.class")
                .ifPresent(named -> host.offer(
                        named.key(), named.className(), portOf(host.configured(named, ReplicaSelector.class, config))));
    }

    static ReplicaSelectorPort portOf(ReplicaSelector selector) {
        return (partition, client, candidates, brokers) -> {
            List<ReplicaView> replicas = candidates.stream()
                    .<ReplicaView>map(each -> new ReplicaView.DefaultReplicaView(
                            KafkaNodes.find(brokers, each.brokerId(), client.listener())
                                    .orElse(Node.noNode()),
                            each.endOffset(),
                            each.behindMs()))
                    .toList();
            return selector.select(
                            new TopicPartition(partition.topic(), partition.partition()),
                            new ClientMetadata.DefaultClientMetadata(
                                    client.rack(),
                                    client.clientId(),
                                    client.address(),
                                    RequestContexts.principal(client.identity()),
                                    client.listener()),
                            new PartitionView.DefaultPartitionView(new HashSet<>(replicas), replicas.get(0)))
                    .map(ReplicaView::endpoint)
                    .filter(node -> !node.isEmpty())
                    .map(Node::id)
                    .orElse(ReplicaChoice.LEADER);
        };
    }
}
