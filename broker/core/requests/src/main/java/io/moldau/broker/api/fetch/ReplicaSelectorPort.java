package io.moldau.broker.api.fetch;

import io.moldau.broker.partition.ReplicaChoice;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.security.Identity;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;

/** The plug-in of {@code replica.selector.class}. Several threads call it at once; it may block and throw. */
@FunctionalInterface
public interface ReplicaSelectorPort {

    /** A consumer; its rack and its id may be empty. */
    record Client(Identity identity, String clientId, String rack, InetAddress address, String listener) {}

    /**
     * The id of the broker that the consumer is to read from, or {@link ReplicaChoice#LEADER}.
     *
     * @param candidates the leader first
     * @param brokers those that are live, with their addresses and racks
     */
    int select(
            TopicPartition partition,
            Client client,
            List<ReplicaChoice.Candidate> candidates,
            Map<Integer, BrokerRegistration> brokers);
}
