package io.moldau.broker.api;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.config.Endpoint;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.protocol.api.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The current leaders, sent with the errors of a response that mean "not the leader", so that a client can go to the
 * leader at once without a metadata request (KIP-951). Used by one thread, for one response.
 */
public final class LeaderHints {

    private final MetadataImage image;
    private final String listener;
    private final boolean understood;

    /** The leaders named so far, by broker id; created for the first one, because few responses name any. */
    private @Nullable Map<Integer, Node> named;

    /** The address of a leader. */
    public record Node(
            int id, String host, int port, @Nullable String rack) {}

    /**
     * @param listener the listener of the client's connection: the hints have its addresses
     * @param understood whether the version of the response has a field for hints
     */
    public LeaderHints(MetadataImage image, String listener, boolean understood) {
        this.image = image;
        this.listener = listener;
        this.understood = understood;
    }

    /** The leader and its epoch, if this error needs a hint and the leader's address is known; records the address. */
    public Optional<PartitionMetadata> forError(ErrorCode error, String topic, int partition) {
        if (!understood || (error != ErrorCode.NOT_LEADER_OR_FOLLOWER && error != ErrorCode.FENCED_LEADER_EPOCH)) {
            return Optional.empty();
        }
        return Optional.ofNullable(image.partition(topic, partition)).filter(known -> note(known.leader()));
    }

    private boolean note(int leader) {
        BrokerRegistration broker = image.brokers().get(leader);
        if (broker == null || broker.endpoint(listener).isEmpty()) {
            return false;
        }
        Endpoint at = broker.endpoint(listener).get();
        Map<Integer, Node> nodes = named == null ? new TreeMap<>() : named;
        nodes.put(leader, new Node(leader, at.host(), at.port(), broker.rack()));
        named = nodes;
        return true;
    }

    /** The leaders that were named, each once, in the response's form. */
    public <T> List<T> nodes(Function<Node, T> form) {
        return named == null ? List.of() : named.values().stream().map(form).toList();
    }
}
