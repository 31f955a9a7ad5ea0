package io.moldau.broker.coordinator;

import io.moldau.protocol.api.ErrorCode;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A log in memory. Records are encoded, decoded and applied at once; a test may delay their replication. */
public final class FakeJournal<R> implements Journal<R> {

    private static final int LEADER_EPOCH = 3;

    private final RecordFormat<R> format;
    private final CoordinatorState<R> state;
    private final List<R> log = new ArrayList<>();
    private final Deque<Consumer<ErrorCode>> waiting = new ArrayDeque<>();
    private boolean holding;

    /** The number of replicated records, which every later coordinator has. */
    private int replicated;

    private @Nullable ErrorCode refusal;
    private boolean refusesOnce;
    private int acceptsBefore;
    private int maxRecords = Integer.MAX_VALUE;

    public FakeJournal(RecordFormat<R> format, CoordinatorState<R> state) {
        this.format = format;
        this.state = state;
    }

    /** A journal that continues the log of another one. */
    public FakeJournal(RecordFormat<R> format, CoordinatorState<R> state, List<R> before) {
        this(format, state);
        log.addAll(before);
        log.forEach(state::replay);
        replicated = log.size();
    }

    @Override
    public void appendInTransaction(TransactionalProducer producer, List<R> records, Consumer<ErrorCode> replicated) {
        records.forEach(record -> state.replayPending(producer.id(), record));
        waitOrGo(replicated, holding);
    }

    @Override
    public void append(List<R> records, Consumer<ErrorCode> replicated) {
        if (records.isEmpty()) {
            throw new AssertionError("nothing to append");
        }
        if (records.size() > maxRecords) {
            replicated.accept(ErrorCode.MESSAGE_TOO_LARGE);
            return;
        }
        if (refusal != null && acceptsBefore-- <= 0) {
            ErrorCode error = refusal;
            refusal = refusesOnce ? null : error;
            replicated.accept(error);
            return;
        }
        for (R record : records) {
            log.add(throughBytes(record));
            state.replay(record);
        }
        waitOrGo(replicated, holding);
    }

    private R throughBytes(R record) {
        byte[] value = format.value(record);
        R read = format.read(ByteBuffer.wrap(format.key(record)), value == null ? null : ByteBuffer.wrap(value));
        if (read == null) {
            throw new AssertionError("not understood: " + record);
        }
        return read;
    }

    @Override
    public int leaderEpoch() {
        return LEADER_EPOCH;
    }

    @Override
    public void awaitReplicated(Consumer<ErrorCode> replicated) {
        waitOrGo(replicated, !waiting.isEmpty());
    }

    private void waitOrGo(Consumer<ErrorCode> replicated, boolean wait) {
        if (wait) {
            waiting.add(replicated);
        } else {
            this.replicated = log.size();
            replicated.accept(ErrorCode.NONE);
        }
    }

    /** Replicates nothing until {@link #confirm} or {@link #fail}. */
    public void hold() {
        holding = true;
    }

    /** Replicates all records so far, and later ones at once. */
    public void confirm() {
        holding = false;
        replicated = log.size();
        answerAll(ErrorCode.NONE);
    }

    /** Answers all callbacks so far with an error, and replicates later records at once. */
    public void fail(ErrorCode error) {
        holding = false;
        answerAll(error);
    }

    private void answerAll(ErrorCode error) {
        while (!waiting.isEmpty()) {
            waiting.removeFirst().accept(error);
        }
    }

    /** Refuses all records with this error; accepts records again after null. */
    public void refuse(@Nullable ErrorCode error) {
        refusal = error;
        refusesOnce = false;
        acceptsBefore = 0;
    }

    /** Refuses only the next append. */
    public void refuseOnce(ErrorCode error) {
        refuseAfter(0, error);
    }

    /** Refuses one append, after so many others. */
    public void refuseAfter(int appends, ErrorCode error) {
        refusal = error;
        refusesOnce = true;
        acceptsBefore = appends;
    }

    /** Refuses a batch of more records as too large. */
    public void limitBatches(int records) {
        maxRecords = records;
    }

    public List<R> log() {
        return List.copyOf(log);
    }

    public int replicated() {
        return replicated;
    }

    public R last() {
        return log.get(log.size() - 1);
    }
}
