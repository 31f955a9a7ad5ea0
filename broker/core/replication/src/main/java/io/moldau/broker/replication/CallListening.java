package io.moldau.broker.replication;

import io.moldau.protocol.api.TopicPartition;
import java.util.function.Consumer;

/**
 * How the fetchers of one loop ask their leaders for calls to the followers that rest.
 *
 * @param loop its number among the broker's {@code loops}, of which there are 0 if the fetchers do not ask
 */
record CallListening(int loop, int loops, Consumer<TopicPartition> onCall) {
    static final CallListening OFF = new CallListening(0, 0, partition -> {});
}
