package io.moldau.broker.log;

import io.moldau.broker.jobs.Jobs;
import io.moldau.broker.log.directory.LogDirFailure;
import io.moldau.broker.log.directory.LogServices;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.log.store.LogStore;
import io.moldau.broker.log.store.ReplicaStatus;
import io.moldau.broker.log.store.StoreReport;
import io.moldau.config.BrokerConfig;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatches;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** A log store on given disks; its loops and its background work run when the test runs the scheduler. */
final class LogFixture {
    static final TopicPartition PARTITION = new TopicPartition("topic", 0);
    static final Uuid TOPIC_ID = new Uuid(1, 2);

    final Timeline scheduler = new Timeline();
    final SimLoop storeLoop = scheduler.loop("store");
    final SimLoop loop = scheduler.loop("partition");
    final Jobs jobs = new Jobs(1, storeLoop, scheduler.clock());
    final List<LogDirFailure> failures = new ArrayList<>();
    final Map<String, String> brokerKeys = new HashMap<>();
    final Map<String, String> topicKeys = new HashMap<>();
    private final List<Disk> disks;
    private @Nullable LogStore store;
    private boolean reportsLostWrites = true;
    private @Nullable StoreReport report;
    private @Nullable Throwable openError;
    String bootId = "boot-1";
    int maxProducers = 1000;
    boolean mayRest;

    LogFixture(Disk... disks) {
        this.disks = List.of(disks);
        brokerKeys.put("broker.id", "1");
    }

    BrokerConfig brokerConfig() {
        return BrokerConfig.of(brokerKeys);
    }

    TopicConfig topicConfig() {
        return TopicConfig.of(topicKeys, brokerConfig());
    }

    /** The broker stops before it has reported lost writes to the controller. */
    LogFixture withoutReport() {
        reportsLostWrites = false;
        return this;
    }

    /** Sets a topic key for logs opened or configured from here on. */
    LogFixture with(String key, Object value) {
        topicKeys.put(key, value.toString());
        return this;
    }

    long nowMs() {
        return scheduler.clock().wallMs();
    }

    /** Opens the store, as a start of the broker does. */
    LogStore open() {
        var services = new LogServices(
                scheduler.background(),
                jobs,
                new SplittableRandom(1),
                maxProducers,
                () -> brokerConfig().storage().producerIdExpirationMs(),
                flushMicros -> {},
                64 << 20,
                1,
                false);
        var opened = new LogStore(
                disks,
                brokerConfig().storage(),
                services,
                scheduler.clock(),
                storeLoop,
                partition -> loop,
                failures::add);
        opened.allowRest(mayRest);
        TopicConfig config = topicConfig();
        storeLoop.execute(() -> opened.open(bootId, partition -> config, (found, error) -> {
            report = found;
            openError = error;
            if (found != null && reportsLostWrites) {
                opened.clearLostWrites();
            }
        }));
        scheduler.runReady();
        store = opened;
        return opened;
    }

    StoreReport report() {
        if (report == null) {
            throw new AssertionError("the store did not open", openError);
        }
        return report;
    }

    @Nullable
    Throwable openError() {
        return openError;
    }

    /** The log of the one partition that most tests use, created if necessary. */
    Log log() {
        return log(PARTITION);
    }

    Log log(TopicPartition partition) {
        return log(partition, ReplicaStatus.NEW);
    }

    /** The log of a partition, created if necessary; throws the error of the store. */
    Log log(TopicPartition partition, ReplicaStatus replica) {
        var created = new ArrayList<Log>();
        var errors = new ArrayList<Throwable>();
        storeLoop.execute(() -> store().create(
                        partition, TOPIC_ID, topicConfig(), replica, (dir, create) -> create.run(), (log, error) -> {
                            if (log != null) {
                                created.add(log);
                            } else if (error != null) {
                                errors.add(error);
                            }
                        }));
        scheduler.runReady();
        if (created.isEmpty()) {
            if (errors.get(0) instanceof ApiException refusal) {
                throw refusal;
            }
            throw new AssertionError("no log", errors.get(0));
        }
        return created.get(0);
    }

    LogStore store() {
        if (store == null) {
            throw new AssertionError("not open");
        }
        return store;
    }

    @Nullable
    Log find(TopicPartition partition) {
        return onLoop(storeLoop, () -> store().find(partition));
    }

    /** Stops cleanly. */
    void close() {
        storeLoop.execute(() -> store().close(() -> {}));
        scheduler.runReady();
    }

    AppendResult append(Log log, RecordBatch batch) {
        return append(log, batch, 0);
    }

    AppendResult append(Log log, RecordBatch batch, int epoch) {
        return onLoop(() -> log.appendAsLeader(batch, epoch, nowMs()));
    }

    int segmentCount(Log log) {
        return onLoop(() -> log.segmentStarts().size());
    }

    void run(Runnable action) {
        loop.call(action);
    }

    <T> T onLoop(Callable<T> action) {
        return onLoop(loop, action);
    }

    private static <T> T onLoop(SimLoop where, Callable<T> action) {
        var result = new ArrayList<T>();
        where.call(() -> {
            try {
                result.add(action.call());
            } catch (RuntimeException e) {
                throw e;
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
        return result.get(0);
    }

    /** The base offsets of all batches from {@code offset} to the end; checks their checksums. */
    List<Long> readAll(Log log, long offset) {
        var offsets = new ArrayList<Long>();
        long next = offset;
        while (next < log.endOffset()) {
            long from = next;
            ByteBuffer bytes = bytes(onLoop(() -> log.read(from, 1 << 20, Long.MAX_VALUE, true)));
            var batches = new RecordBatches(bytes);
            while (batches.next()) {
                if (!batches.batch().isCrcValid()) {
                    throw new AssertionError("a damaged batch was returned: " + batches.batch());
                }
                offsets.add(batches.batch().baseOffset());
                next = batches.batch().nextOffset();
            }
            if (next == from) {
                throw new AssertionError("nothing at offset " + from + " though the log ends at " + log.endOffset());
            }
        }
        return offsets;
    }

    /** The bytes of a slice, which is closed. */
    static ByteBuffer bytes(LogSlice slice) {
        try (slice) {
            ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
            slice.read(0, bytes);
            return bytes.flip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
