package io.moldau.broker.share;

import io.moldau.broker.coordinator.sharestate.RecordState;
import io.moldau.broker.coordinator.sharestate.SharePartitionKey;
import io.moldau.broker.coordinator.sharestate.ShareState;
import io.moldau.broker.coordinator.sharestate.ShareStateStore;
import io.moldau.broker.log.Log;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.Role;
import io.moldau.config.ShareSettings;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.runtime.Loop;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One partition as one share group consumes it, on its leader. It loads its state, delivers records, and ends when
 * nothing needs it, when this replica stops leading, or when the store refuses it. Owned by the partition's loop.
 */
final class SharePartition {
    private static final Logger LOG = LoggerFactory.getLogger(SharePartition.class);

    /** The pause while a new leader is not sure of its high watermark. */
    private static final long START_RETRY_MS = 100;

    /** What exists once the state is loaded. */
    private record Delivery(Window window, Locks locks, StateWriter writer, Archiver archiver) {}

    private final SharePartitionKey key;
    private final Partition partition;
    private final SharePorts ports;
    private final Runnable onEnd;
    private final ShareReader reader;
    private final MemberRotation turns;
    private final long createdMs;

    /** The leader epoch in which the state is read and written. */
    private final int firstEpoch;

    private int epoch;

    /** The newest epoch in the log when this replica was last seen to lead. */
    private int logEpoch = ShareState.NO_EPOCH;

    private @Nullable Delivery delivery;

    /** No member gets records before the write with this sequence is stored. */
    private long afterWrite = Long.MIN_VALUE;

    private Loop.@Nullable Timer timer;
    private long timerMs = Long.MAX_VALUE;
    private boolean ended;
    private ErrorCode failure = ErrorCode.NONE;

    SharePartition(SharePartitionKey key, Partition partition, SharePorts ports, Runnable onEnd) {
        this.key = key;
        this.partition = partition;
        this.ports = ports;
        this.onEnd = onEnd;
        this.reader = new ShareReader(partition, ports, this::settle);
        this.turns = new MemberRotation(ports.loop());
        this.createdMs = ports.nowMs();
        this.firstEpoch = partition.role().leaderEpoch();
        this.epoch = firstEpoch;
    }

    void load() {
        ports.store().read(key, firstEpoch, (loaded, error) -> {
            if (loaded == null) {
                end(error);
            } else if (loaded.state().startOffset() == ShareState.UNSET) {
                chooseStart(loaded);
            } else {
                begin(loaded.state(), loaded.sequence(), false);
            }
        });
    }

    private void chooseStart(ShareStateStore.Loaded loaded) {
        if (!isLive()) {
            return;
        }
        StartOffsets.find(partition, settings().start(), ports, (offset, error) -> {
            if (error == ErrorCode.NONE) {
                begin(new ShareState(loaded.state().stateEpoch(), offset, List.of()), loaded.sequence(), true);
            } else if (error == ErrorCode.OFFSET_NOT_AVAILABLE) {
                ports.loop().schedule(START_RETRY_MS, () -> chooseStart(loaded));
            } else {
                end(error);
            }
        });
    }

    private void begin(ShareState state, long sequence, boolean isNew) {
        if (!isLive()) {
            return;
        }
        var window = new Window(state, sequence, settings().deliveryLimit(), ports.nowMs());
        // A log that has lost records may have grown again before the first member came.
        long sameUpTo = partition.log().endOfEpoch(state.logEpoch()).endOffset();
        if (sameUpTo >= 0 && sameUpTo < window.end()) {
            goBack(window, sameUpTo);
        }
        long stateEpoch = state.stateEpoch();
        delivery = new Delivery(
                window,
                new Locks(window, key.group(), ports),
                new StateWriter(
                        key, firstEpoch, () -> window.state(stateEpoch, logEpoch), window, ports, this::onWritten),
                new Archiver(window, key.group(), partition, ports, this::settle));
        if (isNew) {
            // Otherwise the next leader would choose again, and pass over what was delivered but not accepted.
            afterWrite = window.demandWrite();
        }
        ports.count(ShareCount.LOADS, 1);
        ports.count(ShareCount.LOAD_MS, ports.nowMs() - createdMs);
        settle();
    }

    private void onWritten(ErrorCode error) {
        if (error == ErrorCode.NONE) {
            settle();
        } else {
            end(error);
        }
    }

    private ShareSettings settings() {
        return ports.settings().apply(key.group());
    }

    /** Whether it still delivers. It follows the replica's role here, so that a change of role need not look for it. */
    boolean isLive() {
        // No other broker has led between two successive epochs, so the locks stay.
        if (partition.role() instanceof Role.Leader leader && leader.leaderEpoch() - epoch <= 1) {
            epoch = leader.leaderEpoch();
            logEpoch = partition.log().epochs().latestEpoch();
        } else {
            end(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        }
        return !ended;
    }

    /** The error that members get at its end; NONE if they just go on with the next share partition. */
    ErrorCode failure() {
        return failure;
    }

    void attach(Attachment attachment) {
        // The group may have been empty and reset since the state was read; the store then refuses this write.
        attachment.afterWrite =
                delivery == null ? Long.MIN_VALUE : delivery.window().demandWrite();
        turns.add(attachment);
    }

    void detach(Attachment attachment) {
        turns.remove(attachment);
        settle();
    }

    Acquired acquire(Attachment attachment, AcquireLimits limits) {
        long nowMs = ports.nowMs();
        boolean hadTurn = attachment.hasTurn;
        attachment.hasTurn = false;
        attachment.wake = null;
        attachment.wanted = limits.maxRecords();
        attachment.askedMs = nowMs;
        Acquired acquired = Acquired.NOTHING;
        Window window = delivery == null ? null : delivery.window();
        if (window != null
                && limits.maxRecords() > 0
                && Math.max(afterWrite, attachment.afterWrite) <= window.stored()) {
            followLog(window, nowMs);
            ShareSettings settings = settings();
            long fairShare = turns.fairShare(settings, nowMs);
            long left = fairShare - window.heldBy(attachment.member);
            long promised = hadTurn ? 0 : turns.promised(fairShare);
            if (attachment.countsBytes()) {
                long supply = supply(window, settings, nowMs);
                attachment.offer(supply, readyBytes(supply, window, settings, nowMs));
            }
            if (left > 0 && attachment.hasMinimum() && (promised == 0 || promised < supply(window, settings, nowMs))) {
                var acquisition = new Acquisition(window, attachment.member, limits, settings, left, nowMs);
                acquired = reader.read(acquisition, limits, settings);
            }
        }
        if (!acquired.isEmpty()) {
            ports.count(ShareCount.ACQUIRED, acquired.count());
            turns.onServed(attachment);
        } else if (acquired.slice().isWithheld()) {
            attachment.wanted = 0;
        }
        settle();
        return acquired;
    }

    void acknowledge(String member, List<Acknowledgement> batches, BiConsumer<ErrorCode, @Nullable String> done) {
        if (delivery == null) {
            done.accept(ErrorCode.INVALID_RECORD_STATE, "this leader has delivered no record yet");
            return;
        }
        long nowMs = ports.nowMs();
        followLog(delivery.window(), nowMs);
        ShareSettings settings = settings();
        StateWriter writer = delivery.writer();
        long floor = partition.log().logStartOffset();
        long sentEnd = Math.max(reader.sentEnd(), delivery.window().end());
        try {
            for (Acknowledgement batch : batches) {
                delivery.locks().check(member, batch, floor, sentEnd, writer.isFailing(), settings);
            }
        } catch (ApiException e) {
            settle();
            done.accept(e.error(), e.getMessage());
            return;
        }
        long write = Long.MIN_VALUE;
        for (Acknowledgement batch : batches) {
            write = Math.max(write, delivery.locks().apply(member, batch, settings, nowMs));
        }
        writer.await(
                write,
                error -> done.accept(error, error == ErrorCode.NONE ? null : "the acknowledgement may not be stored"));
        settle();
    }

    void releaseAll(String member, Runnable done) {
        if (delivery == null) {
            done.run();
        } else {
            delivery.writer()
                    .await(delivery.locks().releaseAll(member, settings(), ports.nowMs()), error -> done.run());
            settle();
        }
    }

    /** Keeps the window within the log, which loses its oldest records, and after an unclean election its newest. */
    private void followLog(Window window, long nowMs) {
        Log log = partition.log();
        if (window.end() > log.endOffset()) {
            goBack(window, log.endOffset());
        }
        if (window.start() < log.logStartOffset()) {
            window.skip(window.start(), log.logStartOffset() - 1, nowMs);
        }
    }

    private void goBack(Window window, long offset) {
        LOG.warn(
                "{}: the share group {} had reached offset {}, and goes back to {}: the log lacks the records between",
                partition.id(),
                key.group(),
                window.end(),
                offset);
        window.truncateTo(offset);
        afterWrite = window.demandWrite();
    }

    /** How many records members could get now. */
    private long supply(Window window, ShareSettings settings, long nowMs) {
        long next = window.nextReady(0, nowMs);
        long end = reader.end(settings);
        if (next >= end || reader.isBlockedAt(next) || afterWrite > window.stored()) {
            return 0;
        }
        return window.ready(nowMs) + Math.max(0, Math.min(window.room(settings), end - window.end()));
    }

    private long readyBytes(long supply, Window window, ShareSettings settings, long nowMs) {
        return supply == 0 ? 0 : reader.bytesFrom(window.nextReady(0, nowMs), settings);
    }

    boolean isLoadingFor(Attachment attachment) {
        return delivery == null
                || Math.max(afterWrite, attachment.afterWrite)
                        > delivery.window().stored()
                || reader.isLoading();
    }

    /** Does what is due after any change: writes, dead letters, turns, the timer, or the end. */
    void settle() {
        if (!isLive()) {
            return;
        }
        boolean hasWaiters = turns.waiters() > 0;
        if (hasWaiters) {
            reader.listen();
        }
        boolean isIdle = turns.isEmpty();
        if (delivery != null) {
            long nowMs = ports.nowMs();
            Window window = delivery.window();
            followLog(window, nowMs);
            delivery.writer().plan();
            delivery.archiver().proceed();
            if (hasWaiters) {
                ShareSettings settings = settings();
                long supply = supply(window, settings, nowMs);
                turns.offer(supply, () -> readyBytes(supply, window, settings, nowMs));
                turns.wake(supply, turns.fairShare(settings, nowMs), window);
            }
            long deadline = delivery.locks().nextDeadline(nowMs);
            setTimer(deadline, nowMs);
            isIdle &= deadline == Long.MAX_VALUE
                    && delivery.writer().isIdle()
                    && delivery.archiver().isIdle();
        }
        if (isIdle) {
            end(ErrorCode.NONE);
        }
    }

    /** A timer that is too early stays: most locks end by an acknowledgement, which then costs no new timer. */
    private void setTimer(long deadlineMs, long nowMs) {
        if (deadlineMs < timerMs) {
            cancelTimer();
            timerMs = deadlineMs;
            timer = ports.loop().schedule(Math.max(0, deadlineMs - nowMs), () -> {
                timerMs = Long.MAX_VALUE;
                if (isLive() && delivery != null) {
                    delivery.locks().expire(settings(), ports.nowMs());
                    settle();
                }
            });
        }
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
        }
    }

    private void end(ErrorCode cause) {
        if (ended) {
            return;
        }
        ended = true;
        boolean fenced = cause == ErrorCode.FENCED_LEADER_EPOCH || cause == ErrorCode.FENCED_STATE_EPOCH;
        ErrorCode reported = fenced ? ErrorCode.NOT_LEADER_OR_FOLLOWER : cause;
        // The next share partition finds out by itself whether this replica leads, and reads the state again.
        boolean goesOn = cause == ErrorCode.NOT_LEADER_OR_FOLLOWER || (fenced && delivery != null);
        failure = goesOn ? ErrorCode.NONE : reported;
        onEnd.run();
        cancelTimer();
        reader.close();
        turns.wakeAll();
        if (delivery != null) {
            delivery.writer().close(reported);
        }
    }

    /** Null while the state is loaded. */
    @Nullable
    ShareStatus status() {
        if (!isLive() || delivery == null) {
            return null;
        }
        Window window = delivery.window();
        long nowMs = ports.nowMs();
        long toWall = ports.clock().wallMs() - nowMs;
        SortedMap<String, Integer> locks = new TreeMap<>();
        ShareStatus.Head head = null;
        long lag = Math.max(0, partition.highWatermark() - window.end());
        long letters = 0;
        for (Run run : window.runs()) {
            String holder = run.state == RecordState.ACQUIRED ? run.member : null;
            if (holder != null) {
                locks.merge(holder, (int) run.size(), Integer::sum);
            }
            if (head == null && !run.state.isDone()) {
                long untilMs = holder != null || run.untilMs > nowMs ? run.untilMs + toWall : -1;
                head = new ShareStatus.Head(
                        run.first, run.state, holder, run.sinceMs + toWall, untilMs, run.deliveries);
            }
            lag += run.state.isDone() ? 0 : run.size();
            letters += run.state == RecordState.ARCHIVING ? run.size() : 0;
        }
        ShareSettings settings = settings();
        return new ShareStatus(
                key,
                partition.id(),
                epoch,
                head == null ? window.end() : head.offset(),
                partition.highWatermark(),
                lag,
                (int) Math.min(Integer.MAX_VALUE, window.inFlight(settings)),
                window.runs().size(),
                settings.maxLocks(),
                settings.deliveryLimit(),
                letters,
                turns.waiters(),
                Collections.unmodifiableSortedMap(locks),
                head);
    }
}
