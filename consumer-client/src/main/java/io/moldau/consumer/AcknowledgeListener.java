package io.moldau.consumer;

import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.util.List;

/** Receives the results of a {@link ShareConsumer}'s acknowledgements: on its user's thread, in a poll, commit or close. */
@FunctionalInterface
public interface AcknowledgeListener {
    /**
     * The leader has confirmed the acknowledgements of these offsets, or has not.
     *
     * @param offsets ascending
     * @param error NONE if they are confirmed; otherwise the records may be delivered again
     */
    void onResult(TopicPartition partition, List<Long> offsets, ErrorCode error);
}
