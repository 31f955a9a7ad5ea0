package io.moldau.broker.quota;

import io.moldau.protocol.runtime.Clock;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;

/**
 * How much of one quota is in use. Each byte, nanosecond, partition or connection takes a token, and tokens return at
 * the rate of the limit. The bucket may go into debt, as the broker cannot serve a request in part. Safe from any
 * thread.
 *
 * <p>Kafka uses a token bucket for controller mutations (KIP-599) and sampled rates for the rest. Both allow the same
 * burst and the same average, but a sampled rate allows a new burst whenever the sample that holds the previous burst
 * expires.
 */
public final class TokenBucket {

    private static final double NANOS_PER_SECOND = 1e9;

    private final Clock clock;
    private final AtomicReference<State> state;
    private final LongAdder taken = new LongAdder();
    private final ThrottleTimes throttles = new ThrottleTimes();

    /**
     * The rate and the size of a bucket, in tokens.
     *
     * @param maxDebt further debt is dropped
     */
    record Limit(double perSecond, double capacity, double maxDebt) {

        static Limit of(double perSecond, long burstSeconds) {
            return new Limit(perSecond, perSecond * burstSeconds, Double.MAX_VALUE);
        }

        /** How long until a bucket with this many tokens is out of debt. */
        int delayMs(double tokens) {
            return tokens >= 0 ? 0 : (int) Math.ceil(-tokens * 1_000 / perSecond);
        }
    }

    /** Holds the missing tokens and not the remaining ones, so that a higher limit helps at once. */
    private record State(Limit limit, double missing, long atNs) {

        double missingAt(long nowNs) {
            return Math.max(0, missing - limit.perSecond() * (Math.max(0, nowNs - atNs) / NANOS_PER_SECOND));
        }
    }

    TokenBucket(Clock clock) {
        this.clock = clock;
        this.state = new AtomicReference<>(new State(Limit.of(0, 0), 0, clock.nanos()));
    }

    /**
     * Takes tokens.
     *
     * @param amount negative to return tokens
     * @return how long the debt lasts now, in milliseconds; 0 without debt
     */
    int take(Limit limit, long amount) {
        return limit.delayMs(takeIfHolds(limit, amount, Double.NEGATIVE_INFINITY) - amount);
    }

    /** Takes tokens if the bucket holds at least {@code required}; returns how many it held before. */
    double takeIfHolds(Limit limit, long amount, double required) {
        long nowNs = clock.nanos();
        while (true) {
            State before = current();
            double missing = before.missingAt(nowNs);
            double held = limit.capacity() - missing;
            long granted = held >= required ? amount : 0;
            double after = Math.min(missing + granted, limit.capacity() + limit.maxDebt());
            if (state.compareAndSet(before, new State(limit, after, Math.max(nowNs, before.atNs())))) {
                taken.add(granted);
                return held;
            }
        }
    }

    /** The tokens that are left under {@code limit}; negative in debt. */
    double tokens(Limit limit) {
        return limit.capacity() - current().missingAt(clock.nanos());
    }

    /** The tokens that are left under the limit of the last use; negative in debt. */
    public double tokens() {
        return tokens(current().limit());
    }

    /** Whether the bucket is full, so that a new one can replace it, and was not used for {@code idleNs}. */
    boolean isIdle(long nowNs, long idleNs) {
        State now = current();
        return now.missingAt(nowNs) == 0 && nowNs - now.atNs() >= idleNs;
    }

    /** All tokens that were taken. */
    public long taken() {
        return taken.sum();
    }

    /** The delays that this bucket has caused. */
    public ThrottleTimes throttles() {
        return throttles;
    }

    private State current() {
        return Objects.requireNonNull(state.get());
    }
}
