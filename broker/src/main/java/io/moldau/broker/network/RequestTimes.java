package io.moldau.broker.network;

/**
 * The timestamps of one request's stages, in nanoseconds of the broker's clock; 0 until reached. On its connection's
 * loop.
 */
final class RequestTimes {

    long arrivedNs;
    long begunNs;
    long parkedNs;
    long completedNs;
    long sendingNs;

    /** Counts the request, with how long each step took. */
    void recordIn(RequestMetrics metrics, Request request, long sentNs) {
        metrics.countVersion(request.header().apiVersion());
        metrics.record(RequestMetric.REQUEST_BYTES, request.frameBytes());
        metrics.record(RequestMetric.THROTTLE_TIME, request.quotas().throttleTimeMs() * 1_000L);
        long handledNs = parkedNs == 0 ? completedNs : parkedNs;
        metrics.record(RequestMetric.TOTAL_TIME, micros(arrivedNs, sentNs));
        metrics.record(RequestMetric.REQUEST_QUEUE_TIME, micros(arrivedNs, begunNs));
        metrics.record(RequestMetric.LOCAL_TIME, micros(begunNs, handledNs));
        metrics.record(RequestMetric.REMOTE_TIME, micros(handledNs, completedNs));
        metrics.record(RequestMetric.RESPONSE_QUEUE_TIME, micros(completedNs, sendingNs));
        metrics.record(RequestMetric.RESPONSE_SEND_TIME, micros(sendingNs, sentNs));
    }

    private static long micros(long fromNs, long toNs) {
        return (toNs - fromNs) / 1_000;
    }
}
