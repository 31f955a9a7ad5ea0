package io.moldau.config;

import java.util.List;

/**
 * The settings of a broker's replica fetchers, and of its leaders' ISRs.
 *
 * @param maxLagMs how long a follower may be behind the leader's log end offset before it leaves the ISR
 * @param fetchMaxBytes maximum bytes of one partition in one response; a first batch may be larger
 * @param fetchResponseMaxBytes maximum bytes in one response; a first batch may be larger
 * @param fetchMinBytes bytes that a leader collects before it responds
 * @param fetchMaxWaitMs longest time that a leader delays a response
 * @param fetchBackoffMs longest wait after failures
 * @param socketTimeoutMs how long to wait for a connection, and for a response
 * @param socketReceiveBufferBytes SO_RCVBUF of connections to leaders, -1 for the system's default
 * @param sendsConsumersToRacks whether leaders direct consumers to replicas in their rack (KIP-392)
 */
public record ReplicationConfig(
        long maxLagMs,
        int fetchMaxBytes,
        int fetchResponseMaxBytes,
        int fetchMinBytes,
        int fetchMaxWaitMs,
        int fetchBackoffMs,
        int socketTimeoutMs,
        int socketReceiveBufferBytes,
        boolean sendsConsumersToRacks) {

    private static final String RACK_AWARE = "org.apache.kafka.common.replica.RackAwareReplicaSelector";

    /** The replica selectors that are built in. */
    static final List<String> SELECTORS = List.of(RACK_AWARE, "org.apache.kafka.common.replica.LeaderSelector");

    static ReplicationConfig of(Settings settings, ConfigValidation validation) {
        long maxLagMs = settings.getLong("replica.lag.time.max.ms");
        int maxWaitMs = settings.getInt("replica.fetch.wait.max.ms");
        if (maxWaitMs > maxLagMs) {
            validation.problem("replica.fetch.wait.max.ms=" + maxWaitMs + ": must be at most replica.lag.time.max.ms="
                    + maxLagMs + ", or followers leave the ISR while they wait");
        }
        return new ReplicationConfig(
                maxLagMs,
                settings.getInt("replica.fetch.max.bytes"),
                settings.getInt("replica.fetch.response.max.bytes"),
                settings.getInt("replica.fetch.min.bytes"),
                maxWaitMs,
                settings.getInt("replica.fetch.backoff.ms"),
                settings.getInt("replica.socket.timeout.ms"),
                settings.getInt("replica.socket.receive.buffer.bytes"),
                RACK_AWARE.equals(settings.findString("replica.selector.class")));
    }
}
