package com.example.plugins;

import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.replica.ClientMetadata;
import org.apache.kafka.common.replica.PartitionView;
import org.apache.kafka.common.replica.ReplicaSelector;
import org.apache.kafka.common.replica.ReplicaView;

/** Sends every consumer to a follower, and records what it is asked. */
public final class FollowerSelector implements ReplicaSelector {

    private final Recorder recorder = new Recorder("selector");

    @Override
    public void configure(Map<String, ?> configs) {
        recorder.record("configure", configs.get("broker.id"));
    }

    @Override
    public Optional<ReplicaView> select(TopicPartition partition, ClientMetadata client, PartitionView view) {
        recorder.record(
                "select",
                partition,
                client.rackId(),
                client.clientId(),
                client.clientAddress().getHostAddress(),
                client.principal(),
                client.listenerName(),
                describe(view.leader()),
                view.replicas().stream()
                        .map(FollowerSelector::describe)
                        .sorted()
                        .toList());
        return view.replicas().stream()
                .filter(replica -> !replica.equals(view.leader()))
                .findAny();
    }

    private static String describe(ReplicaView replica) {
        return replica.endpoint().id() + "/" + replica.endpoint().host() + "/"
                + replica.endpoint().rack() + "/" + replica.logEndOffset();
    }

    @Override
    public void close() {
        recorder.record("close");
    }
}
