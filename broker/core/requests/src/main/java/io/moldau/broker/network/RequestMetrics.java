package io.moldau.broker.network;

import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.metrics.Distribution;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/** The request metrics of one API, on the connections of one loop. That loop counts; any thread reads. */
public final class RequestMetrics {

    /** More than any API has. */
    public static final int VERSIONS = 32;

    private static final int LOWEST_ERROR = ErrorCode.UNKNOWN_SERVER_ERROR.code();

    private final Map<RequestMetric, Distribution> distributions = new EnumMap<>(RequestMetric.class);
    private final AtomicLongArray versions = new AtomicLongArray(VERSIONS);
    private final AtomicLongArray errors = new AtomicLongArray(ErrorCode.values().length);
    private final AtomicLong parked = new AtomicLong();

    RequestMetrics() {
        for (RequestMetric metric : RequestMetric.values()) {
            distributions.put(metric, new Distribution());
        }
    }

    private static void increment(AtomicLongArray counts, int index) {
        counts.setOpaque(index, counts.getPlain(index) + 1);
    }

    void addParked(int change) {
        parked.setOpaque(parked.getPlain() + change);
    }

    /**
     * Counts a request by version. Ignores out-of-range versions, which ApiVersions requests may have.
     */
    void countVersion(int version) {
        if (version >= 0 && version < VERSIONS) {
            increment(versions, version);
        }
    }

    /** Counts the error codes in a response. */
    void countErrors(ApiMessage response) {
        response.errorCodes(code -> increment(errors, ErrorCode.of(code).code() - LOWEST_ERROR));
    }

    void record(RequestMetric metric, long value) {
        of(metric).record(value);
    }

    /** Times in microseconds, sizes in bytes. */
    public Distribution of(RequestMetric metric) {
        return Objects.requireNonNull(distributions.get(metric));
    }

    /** How many requests are {@linkplain Request#parked parked} now. */
    public long parked() {
        return parked.getOpaque();
    }

    /** How many requests of this version were answered; 0 for a version that no API has. */
    public long version(int version) {
        return version < VERSIONS ? versions.getOpaque(version) : 0;
    }

    /** How often responses had this error code. */
    public long error(ErrorCode error) {
        return errors.getOpaque(error.code() - LOWEST_ERROR);
    }
}
