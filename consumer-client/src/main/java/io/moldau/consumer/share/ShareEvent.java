package io.moldau.consumer.share;

import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ShareFetchResponse.AcquiredRecords;
import io.netty.buffer.ByteBuf;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the loop tells the user's thread of a share consumer. */
public sealed interface ShareEvent {
    /**
     * A leader has locked records for this member.
     *
     * @param batches the receiver releases them; they may have records that are not acquired
     * @param ranges the acquired offsets, ascending; some may have no record
     */
    record Acquired(Lease lease, ByteBuf batches, List<AcquiredRecords> ranges) implements ShareEvent {}

    /** The loop has begun to end the sessions for an unsubscription, and passes on no more of their records. */
    record Left() implements ShareEvent {}

    /** The result of acknowledgements; each gets one. */
    record Acknowledged(Acknowledgements acknowledgements, ErrorCode error) implements ShareEvent {}

    /** The cluster refuses something that only the user or an operator can change. The loop keeps trying. */
    record Refused(@Nullable TopicPartition partition, String message) implements ShareEvent {}
}
