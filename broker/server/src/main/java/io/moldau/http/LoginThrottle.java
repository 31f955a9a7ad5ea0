package io.moldau.http;

import io.moldau.protocol.runtime.Clock;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Slows down the guessing of passwords. An attempt counts from its beginning, so that parallel ones do not escape, and
 * is forgiven unless its credentials are wrong. The limit of a user is wider than what one address may try, so one
 * address cannot lock a user out. On the port's loop.
 */
final class LoginThrottle {

    private static final int MAX_COUNTERS = 10_000;

    /** Allows {@code burst} failures, and then one in each interval. */
    private record Limit(String key, int burst, long intervalMs) {}

    private final Clock clock;

    /** When the failures under each key are forgotten; the least recently used key first. */
    private final Map<String, Long> clearAtMs = new LinkedHashMap<>(16, 0.75f, true);

    LoginThrottle(Clock clock) {
        this.clock = clock;
    }

    private static List<Limit> limits(String user, String address) {
        return List.of(
                new Limit("both " + address + " " + user, 5, 30_000),
                new Limit("address " + address, 30, 2_000),
                new Limit("user " + user, 30, 10_000));
    }

    /**
     * Counts an attempt.
     *
     * @throws HttpException 429 if there were too many
     */
    void begin(String user, String address) {
        long nowMs = clock.monotonicMs();
        List<Limit> limits = limits(user, address);
        long waitMs = limits.stream()
                .mapToLong(limit ->
                        clearAtMs.getOrDefault(limit.key(), nowMs) - nowMs - (limit.burst() - 1) * limit.intervalMs())
                .max()
                .orElseThrow();
        if (waitMs > 0) {
            long seconds = (waitMs + 999) / 1_000;
            throw new HttpException(
                    HttpResponseStatus.TOO_MANY_REQUESTS,
                    "too many logins have failed; try again in " + seconds + " s",
                    Map.of("retry-after", Long.toString(seconds)));
        }
        for (Limit limit : limits) {
            clearAtMs.put(
                    limit.key(), Math.max(nowMs, clearAtMs.getOrDefault(limit.key(), nowMs)) + limit.intervalMs());
        }
        while (clearAtMs.size() > MAX_COUNTERS) {
            clearAtMs.remove(clearAtMs.keySet().iterator().next());
        }
    }

    /** Takes back an attempt that has begun. */
    void forgive(String user, String address) {
        for (Limit limit : limits(user, address)) {
            clearAtMs.computeIfPresent(limit.key(), (key, atMs) -> atMs - limit.intervalMs());
        }
    }
}
