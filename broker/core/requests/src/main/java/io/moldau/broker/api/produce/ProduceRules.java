package io.moldau.broker.api.produce;

import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.partition.AppendReply;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ProduceRequest;
import io.moldau.protocol.message.ProduceRequest.TopicProduceData;
import io.moldau.protocol.record.CompressionType;
import io.moldau.protocol.record.LegacyMessage;
import io.moldau.protocol.record.MemoryRecords;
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
 * @param messagesAllowed whether this version carries message sets of formats 0 and 1
 * @param byId whether the request names topics by id; an unknown one has an empty name
 * @param deniedTopics the topics to which the client may not write
 * @param cluster names the ids as they were authorised; a later image may know more
 */
record ProduceRules(
        @Nullable AppendReply refusal,
        boolean zstdAllowed,
        boolean messagesAllowed,
        boolean byId,
        Set<String> deniedTopics,
        MetadataImage cluster) {

    private static final int ZSTD_SINCE = 7;

    /** The first version that carries only batches of format v2. */
    private static final int BATCHES_SINCE = 3;

    static ProduceRules of(int version, ProduceRequest body, MetadataImage cluster, Access access) {
        if (access.isRestricted() && isTransactional(body)) {
            String id = body.transactionalId();
            if (id == null || !access.allows(Permission.WRITE_TRANSACTIONAL_ID, id)) {
                return new ProduceRules(
                        AppendReply.failed(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, null),
                        false,
                        false,
                        false,
                        Set.of(),
                        cluster);
            }
        }
        boolean byId = version >= TopicProduceData.TOPIC_ID_SINCE;
        Set<String> denied = access.isRestricted() ? denied(body, byId, cluster, access) : Set.of();
        if (body.acks() < -1 || body.acks() > 1) {
            return new ProduceRules(
                    AppendReply.failed(ErrorCode.INVALID_REQUIRED_ACKS, "acks=" + body.acks() + ": must be 0, 1 or -1"),
                    false,
                    false,
                    byId,
                    denied,
                    cluster);
        }
        return new ProduceRules(null, version >= ZSTD_SINCE, version < BATCHES_SINCE, byId, denied, cluster);
    }

    /** Kafka tells a plug-in of one reference for a topic, not of one for each partition. */
    private static Set<String> denied(ProduceRequest body, boolean byId, MetadataImage cluster, Access access) {
        List<String> names = body.topicData().stream()
                .filter(topic -> !topic.partitionData().isEmpty())
                .map(topic -> byId ? cluster.nameOf(topic.topicId()) : topic.name())
                .filter(name -> !byId || !name.isEmpty())
                .toList();
        return access.denied(Permission.WRITE_TOPIC, names, name -> name);
    }

    /** The header of each batch decides, not whether the request has a transactional id (CVE-2018-17196). */
    private static boolean isTransactional(ProduceRequest body) {
        return body.topicData().stream()
                .flatMap(topic -> topic.partitionData().stream())
                .anyMatch(partition -> partition.records() instanceof MemoryRecords records
                        && (attributes(records.buffer()) & RecordBatch.TRANSACTIONAL_BIT) != 0);
    }

    private static boolean isMessageSet(ByteBuf records) {
        return records.readableBytes() > RecordBatch.MAGIC_AT
                && LegacyMessage.isLegacy(records.getByte(records.readerIndex() + RecordBatch.MAGIC_AT));
    }

    /** No attributes for a message set, nor for a batch without a whole header, which its partition refuses. */
    private static int attributes(ByteBuf batch) {
        return batch.readableBytes() < RecordBatch.HEADER_SIZE || isMessageSet(batch)
                ? 0
                : batch.getShort(batch.readerIndex() + RecordBatch.ATTRIBUTES_AT);
    }

    /** The refusal of this batch, or null if its partition decides. */
    @Nullable
    AppendReply refuse(String topic, ByteBuf batch) {
        if (byId && topic.isEmpty()) {
            return AppendReply.failed(ErrorCode.UNKNOWN_TOPIC_ID, null);
        } else if (deniedTopics.contains(topic)) {
            return AppendReply.failed(ErrorCode.TOPIC_AUTHORIZATION_FAILED, null);
        } else if (InternalTopics.contains(topic)) {
            return AppendReply.failed(
                    ErrorCode.INVALID_TOPIC_EXCEPTION, "only brokers write to the internal topic " + topic);
        } else if (refusal != null) {
            return refusal;
        } else if (messagesAllowed && !batch.isReadable()) {
            // An empty message set is valid, and gets no offset.
            return AppendReply.failed(ErrorCode.NONE, null);
        } else if (!messagesAllowed && isMessageSet(batch)) {
            return AppendReply.failed(
                    ErrorCode.INVALID_RECORD, "produce requests of version 3 or newer carry only record format 2");
        }
        boolean zstd = (attributes(batch) & CompressionType.ID_MASK) == CompressionType.ZSTD.id();
        return zstd && !zstdAllowed
                ? AppendReply.failed(
                        ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, "zstd needs produce requests of version 7 or newer")
                : null;
    }
}
