package io.moldau.bench;

import io.moldau.protocol.record.BatchRules;
import io.moldau.protocol.record.BatchValidator;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.TimestampType;
import java.nio.ByteBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/** What a producer and a leader do with the records of one batch. */
@State(Scope.Thread)
public class BatchBenchmark {
    private final BatchRules rules =
            new BatchRules(FullBatch.BYTES, TimestampType.CREATE_TIME, Long.MAX_VALUE, Long.MAX_VALUE, false);
    private final BatchValidator validator = new BatchValidator();
    private final RecordBatch batch = new RecordBatch();

    @Benchmark
    public ByteBuffer build(FullBatch full) {
        return full.build();
    }

    @Benchmark
    public long validate(FullBatch full) {
        batch.wrap(full.received(), 0);
        if (validator.check(batch, full.received().remaining(), rules, FullBatch.TIMESTAMP_MS) != null
                || validator.checkRecords(batch, rules, FullBatch.TIMESTAMP_MS) != null) {
            throw new IllegalStateException("the batch is invalid");
        }
        return validator.maxTimestamp();
    }
}
