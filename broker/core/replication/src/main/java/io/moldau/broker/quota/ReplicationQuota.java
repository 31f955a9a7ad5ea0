package io.moldau.broker.quota;

import io.moldau.config.ThrottleConfig;
import io.moldau.protocol.runtime.Clock;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Limits the rate at which one broker's throttled replicas are copied, in one direction (KIP-73). Safe from any thread.
 *
 * <p>The limit holds for the whole broker, whose throttled replicas live on several loops. A share for each loop would
 * waste the share of an idle loop, so all loops update one counter: rarely, once for each fetch response.
 */
public final class ReplicationQuota {

    private final Clock clock;
    private final AtomicReference<SampledRate> rate;
    private volatile long bytesPerSecond = ThrottleConfig.UNLIMITED;

    /** A quota without a limit, measured over the windows in {@code config}. */
    public ReplicationQuota(Clock clock, ThrottleConfig config) {
        this.clock = clock;
        this.rate = new AtomicReference<>(SampledRate.over(config.windows(), config.windowMs()));
    }

    /** Replaces the limit; {@link ThrottleConfig#UNLIMITED} for none. */
    public void limitTo(long newBytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
    }

    /** Counts bytes of throttled replicas that were sent or received. */
    public void count(long bytes) {
        long nowMs = clock.monotonicMs();
        rate.updateAndGet(before -> before.plus(bytes, nowMs));
    }

    /** Whether throttled replicas that are not in sync have to wait. */
    public boolean isExceeded() {
        long limit = bytesPerSecond;
        return limit != ThrottleConfig.UNLIMITED && measured().bytesPerSecond(clock.monotonicMs()) > limit;
    }

    /** How long to wait before checking again whether the quota is exceeded; 0 if it is not exceeded now. */
    public long exceededForMs() {
        long limit = bytesPerSecond;
        return limit == ThrottleConfig.UNLIMITED ? 0 : measured().untilWithinMs(limit, clock.monotonicMs());
    }

    private SampledRate measured() {
        return Objects.requireNonNull(rate.get());
    }
}
