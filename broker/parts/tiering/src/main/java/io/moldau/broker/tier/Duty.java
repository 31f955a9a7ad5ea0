package io.moldau.broker.tier;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One kind of recurring work of one tiered replica, such as its uploads. The replica runs one step of one duty at a
 * time, so no two of them write its manifest or change its segments at once. On the partition's loop.
 */
public interface Duty {
    /** What the duty does, for the operator: "uploading". */
    String name();

    /**
     * Begins a step if one is due. Without one it touches neither the disk nor the store.
     *
     * @return null if no step is due; otherwise completes on the loop, after which the replica asks again
     */
    @Nullable
    CompletableFuture<?> step();

    /** Whether the last {@link #step} began none although one is due. The duty's last failure then still counts. */
    default boolean isWaiting() {
        return false;
    }

    /** The replica has another role, or is no longer tiered. A step may be running, and has to notice. */
    default void onChange() {}
}
