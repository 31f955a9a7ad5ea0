package io.moldau.broker.log;

import static io.moldau.broker.log.LogFixture.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.config.LogMoveConfig;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.sim.disk.SimDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A store with the directories a, b and c, and a log that begins in a. Each batch has one record: of every four, two are
 * an idempotent producer's, one is in a transaction, and one aborts it. The leader epoch rises every ten offsets.
 */
final class MovingLog {

    private static final long PRODUCER = 7;
    private static final long TRANSACTIONAL = 8;

    final SimDisk a = new SimDisk("a");
    final SimDisk b = new SimDisk("b");
    final SimDisk c = new SimDisk("c");
    private final Map<String, Object> topicKeys;
    private int boots;
    LogFixture fixture;
    Log log;

    MovingLog(int batches, Map<String, Object> topicKeys) {
        this.topicKeys = topicKeys;
        fixture = start(a, b, c);
        log = fixture.log();
        append(batches);
        fixture.scheduler.runReady();
        fixture.scheduler.delayBackground(1);
    }

    MovingLog(int batches) {
        this(batches, Map.of());
    }

    LogFixture start(SimDisk... disks) {
        LogFixture started = new LogFixture(disks)
                .withoutReport()
                .with("segment.bytes", 600)
                .with("segment.index.bytes", 500)
                .with("index.interval.bytes", 100)
                .with("retention.ms", -1)
                .with("file.delete.delay.ms", 10);
        topicKeys.forEach(started::with);
        started.bootId = "boot-" + boots;
        started.open();
        if (boots == 0 && fixture == null) {
            started.storeLoop.call(started.store()::clearLostWrites);
            started.scheduler.runReady();
        }
        return started;
    }

    /** Ends the process, and with {@code crash} the machine. */
    void die(boolean crash, int seed) {
        for (SimDisk disk : List.of(a, b, c)) {
            disk.heal();
            if (crash) {
                disk.crash(new SplittableRandom(seed));
            } else {
                disk.processDied();
            }
        }
        boots += crash ? 1 : 0;
    }

    void restart() {
        fixture = start(a, b, c);
        log = fixture.log();
    }

    void append(int batches) {
        for (int i = 0; i < batches; i++) {
            long offset = log.endOffset();
            fixture.run(() -> {
                if (offset % 4 == 3) {
                    log.appendAsCoordinator(batchAt(offset), epochAt(offset), fixture.nowMs());
                } else {
                    log.appendAsLeader(batchAt(offset), epochAt(offset), fixture.nowMs());
                }
                log.setHighWatermark(log.endOffset());
            });
        }
    }

    private static int epochAt(long offset) {
        return (int) offset / 10;
    }

    private static RecordBatch batchAt(long offset) {
        int round = (int) offset / 4;
        return switch ((int) offset % 4) {
            case 2 -> Batches.inTransaction(1, TRANSACTIONAL, 0, round);
            case 3 -> Batches.marker(ControlRecord.Type.ABORT, TRANSACTIONAL, 0, 0);
            default -> Batches.of(1, 1_000 + offset, PRODUCER, 0, 2 * round + (int) offset % 4);
        };
    }

    void configure(long bytesPerSecond, String... cordoned) {
        fixture.storeLoop.call(
                () -> fixture.store().configure(new LogMoveConfig(List.of(cordoned), bytesPerSecond, 2)));
    }

    /** Sends the request; the list gets the answer. */
    List<ErrorCode> request(TopicPartition partition, String directory) {
        List<ErrorCode> answer = new ArrayList<>();
        fixture.storeLoop.call(() -> fixture.store().move(partition, directory, answer::add));
        return answer;
    }

    ErrorCode move(TopicPartition partition, String directory) {
        List<ErrorCode> answer = request(partition, directory);
        fixture.scheduler.advanceUntil(() -> !answer.isEmpty(), 1_000);
        return answer.get(0);
    }

    ErrorCode move(String directory) {
        return move(PARTITION, directory);
    }

    void settle() {
        fixture.scheduler.advance(1_000);
    }

    /** The names at the top of all directories that have to do with logs, such as {@code b/topic-0.*-future}. */
    List<String> directories() {
        return Stream.of(a, b, c)
                .flatMap(disk -> disk.paths().stream()
                        .filter(path -> path.contains("topic-"))
                        .map(path -> disk.name() + "/" + path.split("/", -1)[0].replaceAll("[0-9a-f]{32}", "*")))
                .distinct()
                .toList();
    }

    boolean reportsLostWrites() {
        return fixture.store().directories().stream().anyMatch(LogDir::hasLostWrites);
    }

    /** Checks records, epochs, aborted transactions and the producer against what {@link #append} writes. */
    void checkContent(String when) {
        long start = log.logStartOffset();
        long end = log.endOffset();
        assertThat(fixture.readAll(log, start))
                .as(when)
                .isEqualTo(LongStream.range(start, end).boxed().toList());
        for (long offset = start; offset < end; offset++) {
            long at = offset;
            assertThat(log.epochs().epochFor(at)).as(when).isEqualTo(epochAt(at));
            if (at % 4 == 2 && at + 1 < end) {
                fixture.run(() -> {
                    try (LogSlice slice = log.read(at, 1, end, true)) {
                        assertThat(log.abortedTransactions(at, slice))
                                .as(when)
                                .anyMatch(aborted -> aborted.firstOffset() == at);
                    }
                });
            }
        }
        if (end - start > 4) {
            long last = (end - 1) / 4 * 4;
            assertThat(fixture.append(log, batchAt(last), epochAt(end)).duplicate())
                    .as(when)
                    .isTrue();
        }
    }
}
