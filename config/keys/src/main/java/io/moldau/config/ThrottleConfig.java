package io.moldau.config;

/**
 * The rate limits of throttled replicas (KIP-73).
 *
 * @param windows number of windows that the rate is measured over, including the current one
 * @param windowMs length of one window
 * @param leaderBytesPerSecond limit on throttled leaders' responses to followers that are not in sync
 * @param followerBytesPerSecond limit on the fetches of throttled followers that are not in sync
 */
public record ThrottleConfig(int windows, long windowMs, long leaderBytesPerSecond, long followerBytesPerSecond) {

    /** No limit. */
    public static final long UNLIMITED = Long.MAX_VALUE;

    static ThrottleConfig of(Settings settings) {
        return new ThrottleConfig(
                settings.getInt("replication.quota.window.num"),
                settings.getInt("replication.quota.window.size.seconds") * 1_000L,
                rate(settings, "leader.replication.throttled.rate"),
                rate(settings, "follower.replication.throttled.rate"));
    }

    private static long rate(Settings settings, String name) {
        return settings.isSet(name) ? settings.getLong(name) : UNLIMITED;
    }
}
