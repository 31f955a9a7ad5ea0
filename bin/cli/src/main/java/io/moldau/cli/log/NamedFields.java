package io.moldau.cli.log;

import io.moldau.broker.log.producer.ActiveProducer;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.cli.coordinator.ReadableRecord;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.protocol.record.LogRecord;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.report.records.ConsumerReader;
import io.moldau.report.records.RecordJson;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a file as {@code moldau log dump} shows them: what each is, and its fields in their order.
 *
 * @param topic the topic of the partition, which decides how records are decoded; may be empty
 * @param printer takes the kind of an entry and its fields
 */
record NamedFields(String topic, BiConsumer<String, Map<String, @Nullable Object>> printer) implements FileDump.Sink {

    @Override
    public void batch(RecordBatch batch, long position, boolean valid) {
        boolean idempotent = batch.hasProducerId();
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("base_offset", batch.baseOffset());
        fields.put("last_offset", batch.lastOffset());
        fields.put("count", batch.recordCount());
        fields.put("position", position);
        fields.put("size", batch.sizeInBytes());
        fields.put("compression", FileDump.codec(batch));
        fields.put("max_timestamp", batch.maxTimestamp());
        fields.put("leader_epoch", batch.partitionLeaderEpoch());
        fields.put("producer_id", idempotent ? batch.producerId() : null);
        fields.put("producer_epoch", idempotent ? batch.producerEpoch() : null);
        fields.put("base_sequence", idempotent && !batch.isControl() ? batch.baseSequence() : null);
        fields.put("transactional", batch.isTransactional());
        fields.put("control", batch.isControl());
        fields.put("checksum", valid ? "valid" : "wrong");
        printer.accept("batch", fields);
    }

    @Override
    public void record(RecordBatch batch, LogRecord record, @Nullable ControlRecord marker) {
        if (marker == null && !ReadableRecord.isIn(topic)) {
            Map<String, @Nullable Object> fields = RecordJson.fields(ConsumerReader.incoming(topic, 0, record));
            fields.keySet().removeAll(List.of("topic", "partition"));
            printer.accept("record", fields);
            return;
        }
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("offset", record.offset());
        fields.put("timestamp", record.timestamp());
        if (marker != null) {
            fields.put("marker", marker.type());
            fields.put("coordinator_epoch", marker.coordinatorEpoch());
        } else {
            ReadableRecord readable = ReadableRecord.read(topic, record.key(), record.value());
            fields.put("registration", readable.name());
            fields.put("content", readable.content());
        }
        printer.accept("record", fields);
    }

    @Override
    public void unreadable(String reason) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("reason", reason);
        printer.accept("unreadable", fields);
    }

    @Override
    public void offset(long offset, int position) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("offset", offset);
        fields.put("position", position);
        printer.accept("entry", fields);
    }

    @Override
    public void timestamp(long timestampMs, long offset) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("timestamp", timestampMs);
        fields.put("offset", offset);
        printer.accept("entry", fields);
    }

    @Override
    public void aborted(AbortedTransaction transaction) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("producer_id", transaction.producerId());
        fields.put("first_offset", transaction.firstOffset());
        fields.put("last_offset", transaction.lastOffset());
        fields.put("last_stable_offset", transaction.lastStableOffset());
        printer.accept("aborted", fields);
    }

    @Override
    public void producer(ActiveProducer producer) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("producer_id", producer.producerId());
        fields.put("producer_epoch", producer.epoch());
        fields.put("last_sequence", producer.lastSequence());
        fields.put("last_timestamp", producer.lastTimestampMs());
        fields.put("coordinator_epoch", producer.coordinatorEpoch());
        fields.put("transaction_first_offset", producer.txnFirstOffset() < 0 ? null : producer.txnFirstOffset());
        printer.accept("producer", fields);
    }
}
