package io.moldau.broker.partition;

import io.moldau.protocol.record.BatchDefect;
import org.jspecify.annotations.Nullable;

/** The metrics of each topic, and of all topics together. */
public enum TopicMetric {
    MESSAGES_IN("MessagesInPerSec"),
    BYTES_IN("BytesInPerSec"),
    /** To consumers. */
    BYTES_OUT("BytesOutPerSec"),
    /** Of batches that exceed {@code max.message.bytes}. */
    BYTES_REJECTED("BytesRejectedPerSec"),
    /** One for each partition in a request. */
    PRODUCE_REQUESTS("TotalProduceRequestsPerSec"),
    /** One for each partition that was read for a response. */
    FETCH_REQUESTS("TotalFetchRequestsPerSec"),
    FAILED_PRODUCE_REQUESTS("FailedProduceRequestsPerSec"),
    FAILED_FETCH_REQUESTS("FailedFetchRequestsPerSec"),
    /** One for each topic in a request, like the next three. */
    SHARE_FETCH_REQUESTS("TotalShareFetchRequestsPerSec"),
    FAILED_SHARE_FETCH_REQUESTS("FailedShareFetchRequestsPerSec"),
    SHARE_ACKNOWLEDGEMENTS("TotalShareAcknowledgementRequestsPerSec"),
    FAILED_SHARE_ACKNOWLEDGEMENTS("FailedShareAcknowledgementRequestsPerSec"),
    /** Records that were stored in another format than they were sent in. */
    PRODUCE_CONVERSIONS("ProduceMessageConversionsPerSec"),
    /** Records that were converted for consumers of formats 0 and 1. */
    FETCH_CONVERSIONS("FetchMessageConversionsPerSec"),
    MISSING_KEYS("NoKeyCompactedTopicRecordsPerSec"),
    INVALID_MAGIC("InvalidMagicNumberRecordsPerSec"),
    INVALID_CRC("InvalidMessageCrcRecordsPerSec"),
    INVALID_OFFSET("InvalidOffsetOrSequenceRecordsPerSec"),
    REPLICATION_BYTES_IN("ReplicationBytesInPerSec"),
    REPLICATION_BYTES_OUT("ReplicationBytesOutPerSec"),
    REASSIGNMENT_BYTES_IN("ReassignmentBytesInPerSec"),
    REASSIGNMENT_BYTES_OUT("ReassignmentBytesOutPerSec");

    private final String metricName;

    TopicMetric(String metricName) {
        this.metricName = metricName;
    }

    /** The name of Kafka's metric. */
    public String metricName() {
        return metricName;
    }

    /** Whether it is counted for each topic, and not only for the broker. */
    public boolean isPerTopic() {
        return compareTo(REPLICATION_BYTES_IN) < 0;
    }

    /** The metric that counts batches with this defect, or null. */
    static @Nullable TopicMetric of(BatchDefect defect) {
        return switch (defect) {
            case MISSING_KEY -> MISSING_KEYS;
            case UNSUPPORTED_MAGIC -> INVALID_MAGIC;
            case BAD_CRC -> INVALID_CRC;
            case NONZERO_BASE_OFFSET, BAD_COUNT, BAD_PRODUCER_STATE -> INVALID_OFFSET;
            default -> null;
        };
    }
}
