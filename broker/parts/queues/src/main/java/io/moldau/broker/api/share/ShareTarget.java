package io.moldau.broker.api.share;

import io.moldau.broker.share.Attachment;
import io.moldau.broker.share.ShareShard;
import io.moldau.protocol.api.TopicPartition;
import org.jspecify.annotations.Nullable;

/** One partition of a share session. */
final class ShareTarget {
    /** The part that the partition's loop owns. */
    static final class Source {
        final TopicPartition partition;
        final ShareShard shard;
        final Attachment attachment;

        /** Whether a fetch waits for its turn here. */
        boolean isAwaited;

        Source(TopicPartition partition, ShareShard shard, Attachment attachment) {
            this.partition = partition;
            this.shard = shard;
            this.attachment = attachment;
        }
    }

    final TopicIdPartition id;

    /** Null until a fetch was admitted to the partition. On the session's loop. */
    @Nullable
    Source source;

    /** Whether the next response names it even without records: it is new, or has failed. On the session's loop. */
    boolean mustReport = true;

    ShareTarget(TopicIdPartition id) {
        this.id = id;
    }
}
