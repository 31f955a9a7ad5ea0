package io.moldau.producer;

import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as the producer sees it: the leaders of partitions, and two kinds of requests. On the producer's loop
 * only; every callback runs there too, never from within the method that was called.
 */
interface Cluster {
    int NO_LEADER = -1;

    /** The number of partitions of the topic; 0 while that is unknown, in which case a metadata request follows. */
    int partitionCount(String topic);

    /** The permanent error of the topic's metadata, or null. */
    @Nullable
    ErrorCode refusal(String topic);

    /** The broker that leads the partition, or {@link #NO_LEADER}. */
    int leader(TopicPartition partition);

    /** Reports that the metadata of a topic is wrong or incomplete; it is requested again, at a limited rate. */
    void refresh(String topic);

    /** Sets the listener that runs when metadata has arrived. */
    void onMetadata(Runnable listener);

    /** Passes the reason for each failed authentication to {@code listener}. */
    void onAuthenticationFailure(Consumer<String> listener);

    /** Sends batches, at most one for each partition, to their leader. */
    void produce(int leader, List<PartitionData> parts, Consumer<Outcome> done);

    /** Requests a new producer id from any broker (KIP-98). */
    void initProducerId(Consumer<IdOutcome> done);

    /** Closes the connections. Requests in flight end without a response. */
    void close();

    /** One partition's part of a request; the bytes must not change until the outcome is known. */
    record PartitionData(TopicPartition partition, ByteBuffer batch) {}

    /** The outcome of a produce request. */
    sealed interface Outcome {}

    /** The leader has responded, for each partition in the request. */
    record Responded(List<PartitionResponse> answers) implements Outcome {}

    /** The request was sent with acks=0, so there is no response. */
    record SentWithoutAcks() implements Outcome {}

    /** There was no response: the leader may or may not have written the batches. */
    record Lost(String why) implements Outcome {}

    /** The request cannot be built, and a retry would not help: nothing was sent. */
    record Unsendable(String why) implements Outcome {}

    /**
     * The leader's response for one batch.
     *
     * @param baseOffset of the first record, or -1
     * @param logAppendTimeMs -1 if the records keep their own timestamps
     * @param message the broker's error message, if it sent one
     */
    record PartitionResponse(
            TopicPartition partition,
            ErrorCode error,
            long baseOffset,
            long logAppendTimeMs,
            @Nullable String message) {}

    /** The outcome of a request for a producer id. */
    sealed interface IdOutcome {}

    /** An id that no other producer has. */
    record Assigned(long producerId, short epoch) implements IdOutcome {}

    /** No id: an error from the broker, or {@link ErrorCode#NETWORK_EXCEPTION}. */
    record NotAssigned(ErrorCode error) implements IdOutcome {}
}
