package io.moldau.broker.coordinator.txn;

import io.moldau.broker.coordinator.RecordFormat;
import io.moldau.broker.coordinator.TransactionalProducer;
import io.moldau.broker.coordinator.Versioned;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.TransactionLogKey;
import io.moldau.protocol.message.TransactionLogValue;
import io.moldau.protocol.message.TransactionLogValue.PartitionsSchema;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Kafka's records of {@code __transaction_state}. Kafka 3.9 writes version 0 and reads version 1 as well, without the
 * fields that later releases have added; so only the records of producers that may use transaction version 2 are
 * written in version 1.
 * Stateless.
 */
public final class TransactionRecordFormat implements RecordFormat<TransactionRecord> {

    private static final int KEY = 0;
    private static final int VALUE = 0;
    private static final int VALUE_WITH_PREVIOUS = 1;

    /**
     * The transaction version from which the end of a transaction bumps the producer epoch (KIP-890).
     */
    private static final short NEXT_EPOCH_SINCE = 2;

    private static final long NO_PRODUCER_ID = -1;

    @Override
    public byte[] key(TransactionRecord record) {
        return Versioned.write(new TransactionLogKey(record.transactionalId()), KEY);
    }

    @Override
    public byte @Nullable [] value(TransactionRecord record) {
        TransactionMetadata metadata = record.metadata();
        if (metadata == null) {
            return null;
        }
        return Versioned.write(value(metadata), metadata.hasOwnEpoch() ? VALUE_WITH_PREVIOUS : VALUE);
    }

    private static TransactionLogValue value(TransactionMetadata metadata) {
        TransactionalProducer previous = metadata.hasEndedWithNextEpoch() ? metadata.previous() : null;
        return TransactionLogValue.builder()
                .producerId(metadata.producer().id())
                .previousProducerId(previous == null ? NO_PRODUCER_ID : previous.id())
                .producerEpoch(metadata.producer().epoch())
                .transactionTimeoutMs(metadata.timeoutMs())
                .transactionStatus(metadata.state().id())
                .transactionPartitions(
                        metadata.state() == TransactionState.EMPTY ? null : topics(metadata.partitions()))
                .transactionLastUpdateTimestampMs(metadata.updateMs())
                .transactionStartTimestampMs(metadata.startMs())
                .clientTransactionVersion(metadata.hasOwnEpoch() ? NEXT_EPOCH_SINCE : 0)
                .build();
    }

    private static List<PartitionsSchema> topics(Set<TopicPartition> partitions) {
        Map<String, List<Integer>> topics = TopicPartition.byTopic(partitions, TopicPartition::partition);
        return topics.entrySet().stream()
                .map(topic -> new PartitionsSchema(topic.getKey(), topic.getValue()))
                .toList();
    }

    @Override
    public @Nullable TransactionRecord read(ByteBuffer key, @Nullable ByteBuffer value) {
        if (Versioned.version(key) != KEY) {
            return null;
        }
        String transactionalId = Versioned.read(key, TransactionLogKey::read).transactionalId();
        return new TransactionRecord(
                transactionalId, value == null ? null : metadata(Versioned.read(value, TransactionLogValue::read)));
    }

    private static TransactionMetadata metadata(TransactionLogValue value) {
        Set<TopicPartition> partitions = new TreeSet<>();
        List<PartitionsSchema> topics = value.transactionPartitions();
        if (topics != null) {
            topics.forEach(topic -> topic.partitionIds()
                    .forEach(partition -> partitions.add(new TopicPartition(topic.topic(), partition))));
        }
        TransactionalProducer producer = new TransactionalProducer(value.producerId(), value.producerEpoch());
        TransactionState state = TransactionState.stored(value.transactionStatus());
        boolean hasOwnEpoch = value.clientTransactionVersion() >= NEXT_EPOCH_SINCE;
        return new TransactionMetadata(
                producer,
                hasOwnEpoch && state.isDecided() ? previous(value) : null,
                value.transactionTimeoutMs(),
                state,
                partitions.isEmpty() ? Set.of() : Collections.unmodifiableSet(partitions),
                value.transactionStartTimestampMs(),
                value.transactionLastUpdateTimestampMs(),
                hasOwnEpoch);
    }

    private static TransactionalProducer previous(TransactionLogValue value) {
        boolean hasNewId = value.producerEpoch() == 0;
        return hasNewId
                ? new TransactionalProducer(value.previousProducerId(), TransactionMetadata.LAST_EPOCH)
                : new TransactionalProducer(value.producerId(), (short) (value.producerEpoch() - 1));
    }
}
