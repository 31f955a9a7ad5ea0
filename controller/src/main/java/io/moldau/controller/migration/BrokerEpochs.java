package io.moldau.controller.migration;

import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/**
 * Keeps broker epochs growing across a migration. They are czxids, and a leader refuses a follower whose epoch is lower
 * than one that it has seen (KIP-903).
 */
final class BrokerEpochs {
    private static final String PROBE = StorePaths.MIGRATION + "/czxid";

    /** ZooKeeper takes some minutes for this many transactions. */
    private static final long MAX_STEPS = 10_000_000;

    private static final int STEPS_IN_FLIGHT = 500;

    private BrokerEpochs() {}

    /** Completes when every node that {@code target} creates from now on has a czxid above {@code floor}. */
    static CompletableFuture<Void> raise(WatchedStore target, long floor) {
        return raise(target, floor, 1);
    }

    private static CompletableFuture<Void> raise(WatchedStore target, long floor, long steps) {
        CompletableFuture<?>[] raised = LongStream.range(0, steps)
                .mapToObj(step -> target.commit(new StoreOp.RaiseCzxid(StorePaths.MIGRATION, floor), List.of()))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(raised)
                .thenCompose(done -> target.replace(StoreOp.create(PROBE, StoreOp.NO_DATA)))
                .thenCompose(created -> target.czxid(PROBE))
                .thenCompose(czxid -> {
                    if (floor - czxid > MAX_STEPS) {
                        throw Migration.refusal(
                                ("broker epochs must keep growing, but the zxid of ZooKeeper is 0x%x and they have reached 0x%x:"
                                                + " use the former ensemble, or restart the leader of this one %d times, as each election raises the upper half of the zxid")
                                        .formatted(
                                                czxid, floor, (floor >>> Integer.SIZE) - (czxid >>> Integer.SIZE) + 1));
                    }
                    return czxid >= floor
                            ? CompletableFuture.completedFuture(null)
                            : raise(target, floor, Math.min(floor - czxid, STEPS_IN_FLIGHT));
                });
    }
}
