package io.moldau.broker.share;

import static io.moldau.broker.partition.PartitionFixture.TOPIC_ID;
import static io.moldau.broker.partition.PartitionFixture.ZERO;

import io.moldau.broker.coordinator.sharestate.SharePartitionKey;
import io.moldau.broker.coordinator.sharestate.ShareState;
import io.moldau.broker.coordinator.sharestate.ShareStateStore;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.clean.CleanerLimits;
import io.moldau.broker.log.clean.CleanerThrottle;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionFixture;
import io.moldau.broker.partition.TransactionMarker;
import io.moldau.broker.share.DeadLetters.Letter;
import io.moldau.config.ShareSettings;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatches;
import io.moldau.protocol.record.RecordReader;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullUnmarked;

/** A broker that leads one partition on a disk in memory, with the share partitions of that loop. */
@NullUnmarked
final class ShareFixture {
    static final SharePartitionKey KEY = new SharePartitionKey("group", TOPIC_ID, 0);

    /** One stored state. Each request meets its fate: when it takes effect, and what the answer is. */
    static final class Store {
        /** @param applies whether the request arrives */
        record Fate(long thereMs, long backMs, boolean applies, boolean answers) {
            static final Fate GOOD = new Fate(0, 0, true, true);
        }

        Supplier<Fate> fate = () -> Fate.GOOD;
        ShareState state = new ShareState(0, ShareState.UNSET, List.of());
        boolean fences = true;
        int writes;
        private int leaderEpoch = -1;
        private long sequence;

        /** Apart from the state, so that tests compare states without it. */
        private int logEpoch = ShareState.NO_EPOCH;

        void reset(long startOffset) {
            state = new ShareState(state.stateEpoch() + 1, startOffset, List.of());
            logEpoch = ShareState.NO_EPOCH;
        }

        private ErrorCode read(int epoch) {
            if (fences && epoch < leaderEpoch) {
                return ErrorCode.FENCED_LEADER_EPOCH;
            }
            leaderEpoch = epoch;
            sequence = ((sequence >> 32) + 1) << 32;
            return ErrorCode.NONE;
        }

        private ErrorCode write(long number, ShareState next) {
            if (next.stateEpoch() != state.stateEpoch()) {
                return ErrorCode.FENCED_STATE_EPOCH;
            } else if (fences && number >> 32 != sequence >> 32) {
                return ErrorCode.FENCED_LEADER_EPOCH;
            } else if (number > sequence) {
                sequence = number;
                state = new ShareState(next.stateEpoch(), next.startOffset(), next.ranges());
                logEpoch = next.logEpoch();
            }
            return ErrorCode.NONE;
        }
    }

    /** The ports of one run of the broker; after a crash nothing leaves them, and nothing comes back. */
    private final class Ports implements ShareStateStore, DeadLetters {
        boolean dead;

        private void send(Supplier<ErrorCode> request, Consumer<ErrorCode> done) {
            if (dead) {
                return;
            }
            Store.Fate fate = store.fate.get();
            loop.schedule(fate.thereMs(), () -> {
                ErrorCode error = fate.applies() ? request.get() : ErrorCode.NONE;
                loop.schedule(fate.backMs(), () -> {
                    if (!dead && fate.answers() && error != ErrorCode.NONE) {
                        onLocksLost.run();
                    }
                    if (!dead) {
                        done.accept(fate.answers() ? error : ErrorCode.COORDINATOR_NOT_AVAILABLE);
                    }
                });
            });
        }

        @Override
        public void read(SharePartitionKey key, int leaderEpoch, BiConsumer<Loaded, ErrorCode> done) {
            Loaded[] loaded = new Loaded[1];
            send(
                    () -> {
                        ErrorCode error = store.read(leaderEpoch);
                        ShareState state = store.state;
                        loaded[0] = new Loaded(
                                new ShareState(state.stateEpoch(), state.startOffset(), state.ranges(), store.logEpoch),
                                store.sequence);
                        return error;
                    },
                    error -> done.accept(error == ErrorCode.NONE ? loaded[0] : null, error));
        }

        @Override
        public void write(
                SharePartitionKey key, int leaderEpoch, long sequence, ShareState state, Consumer<ErrorCode> done) {
            store.writes++;
            send(() -> store.write(sequence, tamper.apply(state)), done);
        }

        @Override
        public boolean areWantedBy(String group) {
            return deadLetters != null;
        }

        @Override
        public void write(String group, Partition source, List<Letter> letters, Consumer<Boolean> done) {
            if (!dead) {
                boolean written = deadLetters.apply(letters);
                loop.schedule(1, () -> done.accept(written));
            }
        }
    }

    final PartitionFixture broker;
    final Timeline time;
    final Store store;
    final SimLoop loop;
    ShareSettings settings = settings();

    /** Takes dead letters, and says whether they are written; null if the group wants none. */
    Function<List<Letter>, Boolean> deadLetters;

    Function<ShareState, ShareState> tamper = Function.identity();
    Runnable onLocksLost = () -> {};
    ShareShard shard;
    private Ports ports;

    /** @param topicKeys keys and values in turn */
    ShareFixture(Timeline time, int id, Store store, String... topicKeys) {
        this.time = time;
        this.store = store;
        this.broker = new PartitionFixture(time, id, 1, null);
        for (int i = 0; i < topicKeys.length; i += 2) {
            broker.with(topicKeys[i], topicKeys[i + 1]);
        }
        this.loop = broker.loopOf(ZERO);
        broker.create(ZERO, TOPIC_ID);
        crash();
    }

    /** Groups begin at the earliest offset, unless these keys and values say otherwise. */
    static ShareSettings settings(Object... keys) {
        Map<String, String> all = new HashMap<>(Map.of("share.auto.offset.reset", "earliest"));
        for (int i = 0; i < keys.length; i += 2) {
            all.put(keys[i].toString(), keys[i + 1].toString());
        }
        return ShareSettings.of(all);
    }

    /** Loses every share partition. */
    void crash() {
        if (ports != null) {
            ports.dead = true;
        }
        ports = new Ports();
        shard = new ShareShard(
                broker.partitions().shardOf(ZERO), time.clock(), time.background(), ports, ports, group -> settings);
    }

    <T> T on(Callable<T> action) {
        return PartitionFixture.on(loop, action);
    }

    Log log() {
        return broker.find(ZERO).log();
    }

    ShareStatus status() {
        return on(() -> shard.status(KEY));
    }

    void append(RecordBatch batch) {
        if (broker.append(ZERO, batch, 1, 0).get(0).error() != ErrorCode.NONE) {
            throw new AssertionError("not appended: " + batch);
        }
    }

    void endTransaction(long producerId, boolean commit) {
        var record = new ControlRecord(commit ? ControlRecord.Type.COMMIT : ControlRecord.Type.ABORT, 1);
        Partition partition = broker.find(ZERO);
        loop.call(() -> partition
                .appends()
                .endTransaction(new TransactionMarker(producerId, (short) 0, false, record), 1_000, reply -> {}));
    }

    void deleteBefore(long offset) {
        Partition partition = broker.find(ZERO);
        loop.call(() -> partition.deleteRecordsBefore(offset, 0, (error, start) -> {}));
    }

    void compact() {
        Log log = log();
        var limits = new CleanerLimits(
                1 << 16, 0.9, 1024, new CleanerThrottle(Double.MAX_VALUE, time.nowNs()), time.clock());
        boolean[] done = new boolean[1];
        loop.call(() -> log.compaction().clean(log.config(), limits, result -> done[0] = true));
        time.advanceUntil(() -> done[0], 10_000);
    }

    /** The offsets of the records in a slice, as a client finds them. Closes the slice. */
    static NavigableSet<Long> offsetsIn(LogSlice slice) {
        var offsets = new TreeSet<Long>();
        try (slice;
                var reader = new RecordReader(1 << 20)) {
            ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
            slice.read(0, bytes);
            for (var batches = new RecordBatches(bytes.flip()); batches.next(); ) {
                if (!batches.batch().isControl()) {
                    reader.read(batches.batch()).forEachRemaining(record -> offsets.add(record.offset()));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return offsets;
    }

    /** The offsets of the records that the log has. */
    Set<Long> offsets() {
        Log log = log();
        var offsets = new TreeSet<Long>();
        for (long next = log.logStartOffset(); next < log.endOffset(); ) {
            long from = next;
            NavigableSet<Long> found = offsetsIn(on(() -> log.read(from, 1 << 20, log.endOffset(), true)));
            offsets.addAll(found.tailSet(from));
            next = found.isEmpty() ? next + 1 : Math.max(next, found.last()) + 1;
        }
        return offsets;
    }
}
