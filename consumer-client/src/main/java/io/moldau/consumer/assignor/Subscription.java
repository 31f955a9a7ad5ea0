package io.moldau.consumer.assignor;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The subscription that a member sends to the group leader.
 *
 * @param owned the partitions that the member owns at this moment, and their generation; none for a member that has
 *     revoked all
 * @param userData of the assignor, read only; null for none
 */
@SuppressWarnings("deprecation")
public record Subscription(
        Set<String> topics, OwnedPartitions owned, @Nullable ByteBuffer userData) implements Held.Source {

    /**
     * The constructor of version 0.1.0.
     *
     * @deprecated pass {@link OwnedPartitions}
     */
    @Deprecated(since = "0.3.0")
    public Subscription(Set<String> topics, Held owned, @Nullable ByteBuffer userData) {
        this(topics, owned.toOwned(), userData);
    }

    @Override
    public OwnedPartitions owned() {
        return owned;
    }

    /** A member that never had an assignment. */
    public static Subscription to(String... topics) {
        return new Subscription(Set.copyOf(List.of(topics)), OwnedPartitions.NONE, null);
    }
}
