package io.moldau.broker.quota;

import io.moldau.protocol.message.ApiMessage;

/**
 * Counts one request against the quotas of its client. The default methods are those of a request without quotas. On
 * the connection's loop, unless a method allows any thread.
 */
public interface RequestQuotas {

    /** Limits and counts nothing. */
    RequestQuotas NONE = new RequestQuotas() {};

    /** The result of {@link #startWork} if the time does not count. */
    long UNTIMED = Long.MIN_VALUE;

    /** Whether {@link #exempt} would change anything, and the request came through a listener that brokers use. */
    default boolean mayBeExempt() {
        return false;
    }

    /** Frees a request of a broker from the quotas of fetches and of request time. */
    default void exempt() {}

    /** The calling thread begins to work for the request, and must pass the result to {@link #endWork}. Any thread. */
    default long startWork() {
        return UNTIMED;
    }

    /** Counts the time since {@link #startWork} against {@code request_percentage}. On the thread of that call. */
    default void endWork(long started) {}

    /** Counts time that job threads have spent for the client against {@code request_percentage}. Any thread. */
    default void addWork(long nanos) {}

    /** Whether a scan may continue: its client is within its quotas of fetched bytes and of request time. */
    default boolean admitScan() {
        return true;
    }

    /** How many bytes of records this fetch may return; 0 if it has to be answered at once, without partitions. */
    default int admitFetch() {
        return Integer.MAX_VALUE;
    }

    /**
     * Whether the request creates or deletes partitions, and any client has a {@code controller_mutation_rate}. Any
     * thread.
     */
    default boolean isLimitedMutation() {
        return false;
    }

    /**
     * Counts partitions that the request creates or deletes. Any thread.
     *
     * @return false, with nothing counted, if the client is above its quota and the version of its request has the
     *     error THROTTLING_QUOTA_EXCEEDED; older clients are only delayed (KIP-599)
     */
    default boolean admitMutations(int partitions) {
        return true;
    }

    /** Takes back {@link #admitMutations} for partitions that the controller has refused. Any thread. */
    default void refundMutations(int partitions) {}

    /** Counts the response, mutes the connection if a quota is exceeded, and returns the response with that delay. */
    default ApiMessage throttle(ApiMessage response, int version) {
        return response;
    }

    /** The delay that this request has caused. */
    default int throttleTimeMs() {
        return 0;
    }
}
