package io.moldau.broker.partition;

import io.moldau.protocol.api.TopicPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Copies nothing and remembers who should. */
final class RecordedFetchers implements ReplicaFetchers {

    record Order(FollowerLog replica, int leader, int leaderEpoch) {}

    final Map<TopicPartition, Order> orders = new HashMap<>();

    @Override
    public void follow(FollowerLog replica, int leader, int leaderEpoch) {
        orders.put(replica.partition(), new Order(replica, leader, leaderEpoch));
    }

    @Override
    public void stop(FollowerLog replica) {
        orders.remove(replica.partition());
    }

    @Override
    public void beginRest(TopicPartition partition, int leader) {}

    @Override
    public void endRest(TopicPartition partition, int leader) {}

    @Override
    public void listen(int loops, Consumer<TopicPartition> onCall) {}
}
