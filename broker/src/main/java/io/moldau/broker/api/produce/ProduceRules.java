package io.moldau.broker.api.produce;

import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.broker.partition.AppendReply;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ProduceRequest;
import io.moldau.protocol.message.ProduceRequest.TopicProduceData;
import io.moldau.protocol.record.CompressionType;
import io.moldau.protocol.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The checks of batches that depend on the request alone, not on their partitions.
 *
 * @param refusal refuses every batch, or null
 * @param zstdAllowed whether clients of this version know zstd (KIP-110)
 * @param deniedTopics the topics to which the client may not write
 */
record ProduceRules(@Nullable AppendReply refusal, boolean zstdAllowed, Set<String> deniedTopics) {

    private static final int ZSTD_SINCE = 7;

    /**
     * The first version that carries batches of format v2. Older ones are advertised nevertheless, because librdkafka
     * before 2.11.1 compresses only for brokers that list version 0 (KAFKA-18659).
     */
    private static final int BATCHES_SINCE = 3;

    static ProduceRules of(int version, ProduceRequest body, List<ByteBuf> batches, Access access) {
        if (access.isRestricted() && batches.stream().anyMatch(ProduceRules::isTransactional)) {
            String id = body.transactionalId();
            if (id == null || !access.allows(Permission.WRITE_TRANSACTIONAL_ID, id)) {
                return new ProduceRules(
                        AppendReply.failed(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, null), false, Set.of());
            }
        }
        Set<String> denied = access.denied(Permission.WRITE_TOPIC, body.topicData(), TopicProduceData::name);
        if (version < BATCHES_SINCE) {
            return new ProduceRules(
                    AppendReply.failed(
                            ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT,
                            "produce requests before version 3 carry record formats that are not stored"),
                    false,
                    denied);
        }
        if (body.acks() < -1 || body.acks() > 1) {
            return new ProduceRules(
                    AppendReply.failed(ErrorCode.INVALID_REQUIRED_ACKS, "acks=" + body.acks() + ": must be 0, 1 or -1"),
                    false,
                    denied);
        }
        return new ProduceRules(null, version >= ZSTD_SINCE, denied);
    }

    /** The header of each batch decides, not whether the request has a transactional id (CVE-2018-17196). */
    private static boolean isTransactional(ByteBuf batch) {
        return (attributes(batch) & RecordBatch.TRANSACTIONAL_BIT) != 0;
    }

    /** No attributes for a batch without a whole header, which its partition refuses. */
    private static int attributes(ByteBuf batch) {
        return batch.readableBytes() < RecordBatch.HEADER_SIZE
                ? 0
                : batch.getShort(batch.readerIndex() + RecordBatch.ATTRIBUTES_AT);
    }

    /** The refusal of this batch, or null if its partition decides. */
    @Nullable
    AppendReply refuse(String topic, ByteBuf batch) {
        if (deniedTopics.contains(topic)) {
            return AppendReply.failed(ErrorCode.TOPIC_AUTHORIZATION_FAILED, null);
        } else if (InternalTopics.contains(topic)) {
            return AppendReply.failed(
                    ErrorCode.INVALID_TOPIC_EXCEPTION, "only brokers write to the internal topic " + topic);
        } else if (refusal != null) {
            return refusal;
        }
        boolean zstd = (attributes(batch) & CompressionType.ID_MASK) == CompressionType.ZSTD.id();
        return zstd && !zstdAllowed
                ? AppendReply.failed(
                        ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, "zstd needs produce requests of version 7 or newer")
                : null;
    }
}
