package io.moldau.broker.tier.upload;

import io.moldau.broker.tier.Duty;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.Manifest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a {@link Sweep} runs. A former leader also sweeps after its own failed upload, which its successor may have
 * missed.
 */
final class Orphans implements Duty {
    /** The pauses of a repetition between two sweeps without a cause: a day by default. */
    static final int RARE_PAUSES = 144;

    private final TieredReplica replica;
    private final Turn turn;
    private final Runnable onMissing;
    private boolean requested;
    private boolean repeats;

    /** On the monotonic clock. */
    private long sweptMs;

    /** Of the manifest at the last sweep without a cause. An idle partition gets one such sweep. */
    private long rareGeneration;

    /** @param onMissing runs if a sweep has not seen every object that the manifest lists */
    Orphans(TieredReplica replica, UploadLimiter turns, Runnable onMissing) {
        this.onMissing = onMissing;
        this.replica = replica;
        this.turn = new Turn(replica, turns);
        this.sweptMs = replica.ports().clock().monotonicMs();
    }

    /** Asks for a sweep. */
    void request() {
        requested = true;
    }

    /** Asks for a sweep and its repetition: failed requests, and those of former leaders, may still take effect. */
    void requestTwice() {
        requested = true;
        repeats = true;
    }

    @Override
    public String name() {
        return "deleting orphans";
    }

    @Override
    public @Nullable CompletableFuture<?> step() {
        Manifest claimed = Tiering.claimed(replica);
        // A leader claims first: that decides the objects of the upload that has failed.
        if (!Tiering.isUsable(replica)
                || !replica.ports().writer().isOriginal()
                || (claimed == null && Tiering.isInCharge(replica))) {
            return null;
        }
        long nowMs = replica.ports().clock().monotonicMs();
        long pauses = (nowMs - sweptMs) / replica.ports().config().get().recheckMs();
        boolean hasCause = requested || (repeats && pauses > 0);
        if (!hasCause && (claimed == null || claimed.generation() == rareGeneration || pauses < RARE_PAUSES)) {
            return null;
        }
        return turn.take(
                0,
                () -> Sweep.run(replica, List.of(), onMissing).thenRun(() -> {
                    repeats &= requested;
                    requested = false;
                    sweptMs = nowMs;
                    if (!hasCause && claimed != null) {
                        rareGeneration = claimed.generation();
                    }
                }));
    }

    @Override
    public boolean isWaiting() {
        return turn.isAwaited();
    }
}
