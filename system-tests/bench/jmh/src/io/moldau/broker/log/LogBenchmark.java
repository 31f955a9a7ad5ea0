package io.moldau.broker.log;

import io.moldau.bench.FullBatch;
import io.moldau.broker.log.file.FileDisk;
import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** A leader's append to real files. Each invocation has a new log, small enough to stay in the page cache. */
@State(Scope.Thread)
public class LogBenchmark {
    private static final int BATCHES = 4_096;

    private Path directory;
    private LogFixture fixture;
    private Log log;

    @Setup(Level.Invocation)
    public void open() throws IOException {
        directory = Files.createTempDirectory("moldau-append");
        fixture = new LogFixture(FileDisk.at(directory));
        fixture.open();
        log = fixture.log();
    }

    @Benchmark
    @OperationsPerInvocation(BATCHES)
    public void append(FullBatch full) {
        RecordBatch batch = new RecordBatch().wrap(full.received(), 0);
        long nowMs = fixture.nowMs();
        fixture.run(() -> {
            for (int i = 0; i < BATCHES; i++) {
                log.appendAsLeader(batch, 0, nowMs);
            }
        });
    }

    @TearDown(Level.Invocation)
    public void delete() throws IOException {
        fixture.close();
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
