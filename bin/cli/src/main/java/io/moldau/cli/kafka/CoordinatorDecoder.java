package io.moldau.cli.kafka;

import io.moldau.broker.coordinator.Versioned;
import io.moldau.broker.coordinator.txn.TransactionMetadata;
import io.moldau.broker.coordinator.txn.TransactionRecord;
import io.moldau.broker.coordinator.txn.TransactionRecordFormat;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ConsumerGroupCurrentMemberAssignmentKey;
import io.moldau.protocol.message.ConsumerGroupCurrentMemberAssignmentValue;
import io.moldau.protocol.message.ConsumerGroupMemberMetadataKey;
import io.moldau.protocol.message.ConsumerGroupMemberMetadataValue;
import io.moldau.protocol.message.ConsumerGroupMetadataKey;
import io.moldau.protocol.message.ConsumerGroupMetadataValue;
import io.moldau.protocol.message.ConsumerGroupRegularExpressionKey;
import io.moldau.protocol.message.ConsumerGroupRegularExpressionValue;
import io.moldau.protocol.message.ConsumerGroupTargetAssignmentMemberKey;
import io.moldau.protocol.message.ConsumerGroupTargetAssignmentMemberValue;
import io.moldau.protocol.message.ConsumerGroupTargetAssignmentMetadataKey;
import io.moldau.protocol.message.ConsumerGroupTargetAssignmentMetadataValue;
import io.moldau.protocol.message.ConsumerProtocolAssignment;
import io.moldau.protocol.message.ConsumerProtocolSubscription;
import io.moldau.protocol.message.GroupMetadataKey;
import io.moldau.protocol.message.GroupMetadataValue;
import io.moldau.protocol.message.GroupMetadataValue.MemberMetadata;
import io.moldau.protocol.message.OffsetCommitKey;
import io.moldau.protocol.message.OffsetCommitValue;
import io.moldau.protocol.wire.Uuid;
import io.moldau.report.Json;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decodes the records of coordinators for {@code kafka-dump-log}. Stateless. */
final class CoordinatorDecoder {

    private static final String TOMBSTONE = "<DELETE>";
    private static final String CONSUMER = "consumer";
    private static final int GROUP_KEY = 2;
    private static final TransactionRecordFormat TRANSACTIONS = new TransactionRecordFormat();

    private record Schemas(Versioned.Reader<?> key, Versioned.Reader<?> value) {}

    /** The records of the consumer protocol (KIP-848), by type. */
    private static final Map<Integer, Schemas> CONSUMER_GROUP = Map.of(
            3, new Schemas(ConsumerGroupMetadataKey::read, ConsumerGroupMetadataValue::read),
            5, new Schemas(ConsumerGroupMemberMetadataKey::read, ConsumerGroupMemberMetadataValue::read),
            6,
                    new Schemas(
                            ConsumerGroupTargetAssignmentMetadataKey::read,
                            ConsumerGroupTargetAssignmentMetadataValue::read),
            7,
                    new Schemas(
                            ConsumerGroupTargetAssignmentMemberKey::read,
                            ConsumerGroupTargetAssignmentMemberValue::read),
            8,
                    new Schemas(
                            ConsumerGroupCurrentMemberAssignmentKey::read,
                            ConsumerGroupCurrentMemberAssignmentValue::read),
            16, new Schemas(ConsumerGroupRegularExpressionKey::read, ConsumerGroupRegularExpressionValue::read));

    /** A decoded record; a null field is not printed. */
    record Decoded(@Nullable String key, @Nullable String payload) {}

    private CoordinatorDecoder() {}

    /** A record of {@code __transaction_state}. */
    static Decoded transaction(long offset, @Nullable ByteBuffer key, @Nullable ByteBuffer value) {
        return tryDecode(offset, key, keyBytes -> {
            TransactionRecord record = TRANSACTIONS.read(keyBytes, value);
            return record == null
                    ? new Decoded("unknown::version=" + Versioned.version(keyBytes), null)
                    : new Decoded(
                            "transaction_metadata::transactionalId=" + record.transactionalId(),
                            record.metadata() == null ? TOMBSTONE : transaction(record.metadata()));
        });
    }

    private static String transaction(TransactionMetadata metadata) {
        return "producerId:" + metadata.producer().id() + ",producerEpoch:"
                + metadata.producer().epoch() + ",state=" + metadata.state().shownAs() + ",partitions="
                + metadata.partitions().stream()
                        .map(TopicPartition::toString)
                        .collect(Collectors.joining(",", "[", "]"))
                + ",txnLastUpdateTimestamp=" + metadata.updateMs() + ",txnTimeoutMs=" + metadata.timeoutMs();
    }

    /** A record of {@code __consumer_offsets}. */
    static Decoded group(long offset, @Nullable ByteBuffer key, @Nullable ByteBuffer value) {
        return tryDecode(offset, key, keyBytes -> {
            int type = Versioned.version(keyBytes);
            if (type > GROUP_KEY) {
                return consumerGroup(offset, type, keyBytes, value);
            }
            Map<String, Object> data = new LinkedHashMap<>();
            if (type == GROUP_KEY) {
                data.put(
                        "group",
                        Versioned.read(keyBytes, GroupMetadataKey::read).group());
            } else {
                OffsetCommitKey committed = Versioned.read(keyBytes, OffsetCommitKey::read);
                data.put("group", committed.group());
                data.put("topic", committed.topic());
                data.put("partition", committed.partition());
            }
            if (value == null) {
                return new Decoded(document("type", type, data), TOMBSTONE);
            }
            int version = Versioned.version(value);
            Map<String, @Nullable Object> content = type == GROUP_KEY
                    ? group(Versioned.read(value, GroupMetadataValue::read), version)
                    : offset(Versioned.read(value, OffsetCommitValue::read), version);
            return new Decoded(document("type", type, data), document("version", version, content));
        });
    }

    private static Decoded consumerGroup(long offset, int type, ByteBuffer key, @Nullable ByteBuffer value) {
        Schemas schemas = CONSUMER_GROUP.get(type);
        if (schemas == null) {
            return new Decoded("Unknown record type " + type + " at offset " + offset + ", skipping.", null);
        }
        return new Decoded(
                document("type", type, fields(Versioned.read(key, schemas.key()))),
                value == null
                        ? TOMBSTONE
                        : document(
                                "version", Versioned.version(value), fields(Versioned.read(value, schemas.value()))));
    }

    /** The components of a message have the names of its schema's fields, which Kafka prints. */
    private static Map<String, @Nullable Object> fields(Object message) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        for (RecordComponent field : message.getClass().getRecordComponents()) {
            try {
                fields.put(field.getName(), plain(field.getAccessor().invoke(message)));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("the components of a message are public", e);
            }
        }
        return fields;
    }

    private static @Nullable Object plain(@Nullable Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(CoordinatorDecoder::plain).toList();
        } else if (value instanceof byte[] bytes) {
            return base64(bytes);
        } else if (value instanceof Byte number) {
            return number.intValue();
        } else if (value instanceof Uuid id) {
            return id.toString();
        }
        return value instanceof Record ? fields(value) : value;
    }

    private static Decoded tryDecode(long offset, @Nullable ByteBuffer key, Function<ByteBuffer, Decoded> decoder) {
        try {
            if (key == null) {
                throw new IllegalArgumentException("the key is missing");
            }
            return decoder.apply(key);
        } catch (IllegalArgumentException e) {
            return new Decoded("Error at offset " + offset + ", skipping. " + e.getMessage(), null);
        }
    }

    private static String document(String label, int number, Object data) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put(label, Integer.toString(number));
        document.put("data", data);
        return Json.text(document);
    }

    private static Map<String, @Nullable Object> offset(OffsetCommitValue value, int version) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("offset", value.offset());
        if (version >= 3) {
            fields.put("leaderEpoch", value.leaderEpoch());
        }
        fields.put("metadata", value.metadata());
        fields.put("commitTimestamp", value.commitTimestamp());
        if (version == 1) {
            fields.put("expireTimestamp", value.expireTimestamp());
        }
        return fields;
    }

    private static Map<String, @Nullable Object> group(GroupMetadataValue value, int version) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("protocolType", value.protocolType());
        fields.put("generation", value.generation());
        fields.put("protocol", value.protocol());
        fields.put("leader", value.leader());
        if (version >= 2) {
            fields.put("currentStateTimestamp", value.currentStateTimestamp());
        }
        boolean ofConsumers = value.protocolType().equals(CONSUMER);
        List<Object> members = new ArrayList<>();
        value.members().forEach(member -> members.add(member(member, version, ofConsumers)));
        fields.put("members", members);
        return fields;
    }

    private static Map<String, @Nullable Object> member(MemberMetadata member, int version, boolean ofConsumers) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("memberId", member.memberId());
        if (version >= 3) {
            fields.put("groupInstanceId", member.groupInstanceId());
        }
        fields.put("clientId", member.clientId());
        fields.put("clientHost", member.clientHost());
        if (version >= 1) {
            fields.put("rebalanceTimeout", member.rebalanceTimeout());
        }
        fields.put("sessionTimeout", member.sessionTimeout());
        fields.put("subscription", embedded(member.subscription(), ofConsumers, CoordinatorDecoder::subscription));
        fields.put("assignment", embedded(member.assignment(), ofConsumers, CoordinatorDecoder::assignment));
        return fields;
    }

    /**
     * Decodes the consumer protocol; bytes of any other protocol stay undecoded.
     */
    private static Object embedded(byte[] bytes, boolean ofConsumers, Function<ByteBuffer, Object> decoder) {
        try {
            return ofConsumers ? decoder.apply(ByteBuffer.wrap(bytes)) : base64(bytes);
        } catch (IllegalArgumentException e) {
            return base64(bytes);
        }
    }

    private static Object subscription(ByteBuffer bytes) {
        int version = Versioned.version(bytes);
        ConsumerProtocolSubscription value = Versioned.read(bytes, ConsumerProtocolSubscription::read);
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("topics", value.topics());
        fields.put("userData", value.userData() == null ? null : base64(value.userData()));
        if (version >= 1) {
            List<Object> owned = new ArrayList<>();
            value.ownedPartitions().forEach(each -> owned.add(partitions(each.topic(), each.partitions())));
            fields.put("ownedPartitions", owned);
        }
        if (version >= 2) {
            fields.put("generationId", value.generationId());
        }
        if (version >= 3) {
            fields.put("rackId", value.rackId());
        }
        return fields;
    }

    private static Object assignment(ByteBuffer bytes) {
        ConsumerProtocolAssignment value = Versioned.read(bytes, ConsumerProtocolAssignment::read);
        List<Object> assigned = new ArrayList<>();
        value.assignedPartitions().forEach(each -> assigned.add(partitions(each.topic(), each.partitions())));
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("assignedPartitions", assigned);
        fields.put("userData", value.userData() == null ? null : base64(value.userData()));
        return fields;
    }

    private static Map<String, Object> partitions(String topic, List<Integer> partitions) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("topic", topic);
        fields.put("partitions", partitions);
        return fields;
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
