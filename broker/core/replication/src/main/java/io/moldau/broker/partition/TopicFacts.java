package io.moldau.broker.partition;

import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.store.TopicNode;
import io.moldau.protocol.wire.Uuid;
import java.util.Collection;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What the metadata store says of a topic.
 *
 * @param node null if the store has none, or a malformed one; lists a replica as being removed only once it has left
 *     the ISR
 * @param deleting whether the topic is marked for deletion
 */
public record TopicFacts(@Nullable TopicNode node, boolean deleting) {

    /** Reads the facts of topics; called, and answers, on the controller loop. */
    @FunctionalInterface
    public interface Source {

        /** {@code done} receives each topic's facts as of some moment after this call, however long that takes. */
        void read(Collection<String> topics, Consumer<Map<String, TopicFacts>> done);
    }

    /** The topic's id, or null if the store has none. */
    public @Nullable Uuid id() {
        return node == null ? null : node.id();
    }

    /** The replicas of a partition, or null if the store has no such partition. */
    @Nullable
    Assignment assignment(int partition) {
        return node == null ? null : node.assignments().get(partition);
    }
}
