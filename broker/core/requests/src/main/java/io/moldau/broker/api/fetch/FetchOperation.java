package io.moldau.broker.api.fetch;

import io.moldau.broker.partition.FollowerCalls;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.partition.ReadResult;
import io.moldau.broker.partition.Reader;
import io.moldau.broker.quota.RequestQuotas;
import io.moldau.broker.security.acl.Access;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One fetch on its way through the partition loops. It visits the shards of its session one after the other and carries
 * its byte budget along, so that no two loops share state; then it returns to the session's loop, and answers or waits.
 *
 * <p>The first partition in turn that has records gets at least one batch, however large (KIP-74). Turns follow the
 * client's order, and a session moves partitions that returned records to the end, so every partition gets its turn.
 * When an earlier shard has used up the limit before that partition was reached, the fetch repeats the round with that
 * partition's shard first.
 *
 * <p>No loop waits for the disk. A round puts off the reads of records that the page cache may lack. Another thread
 * loads these, and the next round reads all partitions again, whether or not the loading has succeeded.
 *
 * <p>Waiting holds no thread: the shards watch their partitions, and the first change makes the operation read again.
 * Every field belongs to the loop on which the operation runs; the hand-over between loops orders the accesses.
 */
final class FetchOperation {

    private enum State {
        READING,
        WAITING,
        DONE
    }

    private final Loop sessionLoop;
    private final FetchSession session;
    private final Reader reader;
    private final FetchLimits limits;
    private final RequestQuotas quotas;
    private final Background readThreads;
    private final Consumer<Map<FetchTarget, ReadResult>> reply;

    /** The latest result of every partition that has been read. */
    private final Map<FetchTarget, ReadResult> results = new LinkedHashMap<>();

    private FollowerCalls.@Nullable Listener listener;
    private List<TopicPartition> calls = List.of();

    private List<ShardFetch> shardFetches = List.of();
    private State state = State.READING;
    private boolean mayWait;
    private boolean changedMeanwhile;

    /** Whether shards have watched partitions for this operation. */
    private boolean watched;

    /**
     * Whether the order of the shards was corrected. Once is enough: records that arrive meanwhile can wait for the
     * next fetch.
     */
    private boolean reordered;

    /** Whether the cold reads were loaded for the present order of the shards: rounds then put none off. */
    private boolean loaded;

    private int bytes;
    private Loop.@Nullable Timer timer;

    /**
     * @param sessionLoop the session's loop
     * @param session not busy
     * @param readThreads load old records into the page cache
     * @param reply takes the results, and the slices in them, on the session's loop
     */
    FetchOperation(
            Loop sessionLoop,
            FetchSession session,
            Reader reader,
            FetchLimits limits,
            RequestQuotas quotas,
            Background readThreads,
            Consumer<Map<FetchTarget, ReadResult>> reply) {
        this.sessionLoop = sessionLoop;
        this.session = session;
        this.reader = reader;
        this.limits = limits;
        this.quotas = quotas;
        this.readThreads = readThreads;
        this.reply = reply;
    }

    /**
     * Reads, and answers when there are enough bytes; on the session's loop.
     *
     * @param topicNames the names of topics by their ids
     */
    void start(Partitions partitions, Function<Uuid, @Nullable String> topicNames, Access access) {
        shardFetches = session.begin(this, sessionLoop, partitions, topicNames, access, results);
        mayWait = limits.mayWait() && (!session.targets().isEmpty() || listener != null);
        read();
    }

    /** Makes a follower's fetch add the calls for it to a list, and answer when there is one; before {@link #start}. */
    void listen(FollowerCalls.Listener follower, List<TopicPartition> into) {
        listener = follower;
        calls = into;
    }

    FollowerCalls.@Nullable Listener listener() {
        return listener;
    }

    Reader reader() {
        return reader;
    }

    /** Stops waiting because the client has disconnected; on the session's loop. */
    void cancel() {
        mayWait = false;
        if (state == State.WAITING) {
            answer();
        }
    }

    /**
     * Notes that a partition has changed; on the session's loop. A change during a round counts as well: the round may
     * have read that partition before the change.
     */
    void onChange() {
        changedMeanwhile = true;
        if (state == State.WAITING) {
            readAgain();
        }
    }

    private void readAgain() {
        closeSlices();
        read();
    }

    private void closeSlices() {
        for (ReadResult result : results.values()) {
            result.slice().close();
        }
    }

    /** Keeps no slice meanwhile: its log may be truncated before the disk answers. */
    private void loadAndReadAgain(ColdReads cold) {
        closeSlices();
        readThreads.run(() -> cold.load(reader, limits), sessionLoop, (loadedBytes, refused) -> {
            loaded = true;
            read();
        });
    }

    private void read() {
        state = State.READING;
        changedMeanwhile = false;
        bytes = 0;
        visit(0, mayWait);
    }

    private void visit(int index, boolean mayWait) {
        if (index == shardFetches.size()) {
            sessionLoop.run(this::answerOrWait);
            return;
        }
        ShardFetch shardFetch = shardFetches.get(index);
        shardFetch.shard().loop().run(() -> {
            long started = quotas.startWork();
            try {
                bytes = shardFetch.read(reader, limits, bytes, loaded, results);
            } finally {
                quotas.endWork(started);
            }
            if (listener != null) {
                shardFetch.takeCalls(listener, calls);
                watched = true;
            }
            boolean waits = mayWait && bytes < limits.minBytes();
            if (waits || session.isKept()) {
                shardFetch.watch(reader, results, waits);
                watched = true;
            }
            visit(index + 1, mayWait);
        });
    }

    private void answerOrWait() {
        ColdReads cold = ColdReads.of(results, shardFetches);
        if (cold != null) {
            loadAndReadAgain(cold);
            return;
        }
        ShardFetch passedOver = reordered ? null : passedOver();
        if (passedOver != null) {
            reordered = true;
            loaded = false;
            session.visitFirst(passedOver);
            readAgain();
        } else if (!mayWait || bytes >= limits.minBytes() || !calls.isEmpty() || mustAnswerEarly()) {
            answer();
        } else if (changedMeanwhile) {
            readAgain();
        } else {
            state = State.WAITING;
            if (timer == null) {
                timer = sessionLoop.schedule(limits.maxWaitMs(), this::cancel);
            }
        }
    }

    /**
     * The shard of the first partition in turn that has records, if the fetch returned none of them; otherwise null.
     */
    private @Nullable ShardFetch passedOver() {
        FetchTarget first = null;
        boolean withheld = false;
        for (Map.Entry<FetchTarget, ReadResult> each : results.entrySet()) {
            ReadResult result = each.getValue();
            if ((result.hasRecords() || result.isWithheld())
                    && (first == null || each.getKey().turn() < first.turn())) {
                first = each.getKey();
                withheld = result.isWithheld();
            }
        }
        return withheld && first != null ? first.shardFetch() : null;
    }

    /**
     * Whether the fetch answers without minBytes: it has an error or a change to report, or records that did not fit or
     * lie in the next chunk from the bucket, for which the client should fetch again soon.
     */
    private boolean mustAnswerEarly() {
        for (ReadResult result : results.values()) {
            if (result.isUrgent() || result.isWithheld() || result.slice().isRemote()) {
                return true;
            }
        }
        return false;
    }

    private void answer() {
        state = State.DONE;
        if (timer != null) {
            timer.cancel();
        }
        session.finish(watched);
        reply.accept(results);
    }
}
