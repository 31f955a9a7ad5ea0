package io.moldau.broker.tier.writer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.moldau.broker.tier.SoleWriter;
import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.bucket.WriterFile;
import io.moldau.broker.tier.restore.Steps;
import io.moldau.config.RemoteConfig;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a broker may change the bucket. It renews the cluster's token after its start, and then lets a grace
 * pass: the brokers of another writer read the token at intervals, and contest one that their metadata store lacks.
 * While the token is contested, no broker of either cluster writes or deletes. A stopped cluster contests nothing,
 * so deletions also need the broker's {@link Standing}.
 *
 * <p>Owned by the controller loop; any thread may call the public methods.
 */
public final class WriterGuard implements SoleWriter {
    public static final String ALARM = "bucket-contested";
    public static final String UNKNOWN_ALARM = "bucket-unknown";
    public static final String MOVED_ALARM = "cluster-moved";

    private static final long MIN_PERIOD_MS = 100;
    private static final long MAX_PERIOD_MS = 5_000;

    /** The periods for which a look holds. */
    private static final int VALID_PERIODS = 2;

    /** The periods after a renewal by which every other writer has stopped. */
    private static final int GRACE_PERIODS = VALID_PERIODS + 1;

    private static final long NEVER = Long.MIN_VALUE;

    /** A renewal that began at one time, and has had its grace at another. */
    private record Renewal(long begunMs, long settledMs) {}

    /** An operator's order to end a contest. */
    private record Seizure(boolean disksWin, CompletableFuture<Boolean> wasContested) {}

    private final WriterTokens tokens;
    private final Standing standing;
    private final Loop loop;
    private final Clock clock;
    private final Supplier<RemoteConfig> config;
    private final BooleanSupplier inForce;
    private final Alarms alarms;
    private final List<CompletableFuture<Boolean>> readers = new ArrayList<>();
    private final List<CompletableFuture<Boolean>> writers = new ArrayList<>();
    private final Queue<Seizure> seizures = new ArrayDeque<>();

    /** A renewal has to begin at this time or later. */
    private final AtomicLong wantedMs = new AtomicLong(NEVER);

    private volatile long checkedUntilMs = NEVER;
    private volatile long permittedUntilMs = NEVER;

    /** When the last renewal began, and the last one that has had its grace. */
    private volatile long renewedMs = NEVER;

    private volatile long settledMs = NEVER;

    /** When this process first renewed a token that existed before it. */
    private volatile long resumedMs = NEVER;

    private volatile int era;
    private volatile boolean disksWin;
    private volatile int takeOvers;
    private volatile @Nullable String contest;
    private @Nullable Renewal inGrace;
    private Loop.@Nullable Timer timer;
    private boolean busy;

    /** Sends no request until topics may be tiered, or a caller needs an answer. */
    public WriterGuard(
            WriterTokens tokens, Clock clock, Supplier<RemoteConfig> config, BooleanSupplier inForce, Alarms alarms) {
        this.tokens = tokens;
        this.standing = tokens.standing();
        this.loop = tokens.bucket().loop();
        this.clock = clock;
        this.config = config;
        this.inForce = inForce;
        this.alarms = alarms;
        timer = loop.schedule(MIN_PERIOD_MS, this::round);
    }

    /** The store, in which each change waits for the grace, and fails while the token is contested. */
    public ObjectStore guardedStore() {
        return new GuardedStore(tokens.bucket().store(), this::permitted);
    }

    @Override
    public CompletableFuture<Boolean> checked() {
        return clock.monotonicMs() < checkedUntilMs ? completedFuture(true) : await(readers);
    }

    private CompletableFuture<Boolean> permitted() {
        return clock.monotonicMs() < permittedUntilMs ? completedFuture(true) : await(writers);
    }

    private CompletableFuture<Boolean> await(List<CompletableFuture<Boolean>> queue) {
        String reason = contest;
        if (reason != null) {
            return CompletableFuture.failedFuture(new IOException(reason));
        }
        var answer = new CompletableFuture<Boolean>();
        loop.execute(() -> {
            queue.add(answer);
            if (clock.monotonicMs() >= checkedUntilMs) {
                round();
            }
        });
        return answer;
    }

    @Override
    public boolean hasRenewedSince(long sinceMs) {
        if (renewedMs < sinceMs) {
            wantedMs.accumulateAndGet(sinceMs, Math::max);
        }
        return renewedMs >= sinceMs && clock.monotonicMs() < permittedUntilMs;
    }

    @Override
    public boolean isOriginal() {
        return standing.isKnown();
    }

    @Override
    public boolean mayDeleteTopic(long orderedMs) {
        return isOriginal()
                && hasRenewedSince(orderedMs)
                && settledMs >= orderedMs
                && resumedMs <= clock.monotonicMs() - config.get().recheckMs();
    }

    @Override
    public int era() {
        return era;
    }

    @Override
    public boolean disksWin() {
        return disksWin;
    }

    @Override
    public int takeOvers() {
        return takeOvers;
    }

    /**
     * Makes this cluster the writer of a contested bucket, or the original after a move, on an operator's order.
     *
     * @param fromBackup whether the bucket has a later state of this very cluster, and not the records of a copy
     * @return after the grace, whether the order was needed; fails with an {@link IOException} at a new contest
     */
    public CompletableFuture<Boolean> own(boolean fromBackup) {
        var seized = new CompletableFuture<Boolean>();
        loop.execute(() -> {
            seizures.add(new Seizure(!fromBackup, seized));
            round();
        });
        return seized.thenCompose(wasContested -> permitted().thenApply(permitted -> wasContested));
    }

    private long periodMs() {
        return Math.max(MIN_PERIOD_MS, Math.min(MAX_PERIOD_MS, config.get().intervalMs()));
    }

    private void round() {
        if (busy) {
            return;
        } else if (timer != null) {
            timer.cancel();
        }
        boolean isNeeded = era > 0
                || inForce.getAsBoolean()
                || wantedMs.get() != NEVER
                || !(readers.isEmpty() && writers.isEmpty() && seizures.isEmpty());
        if (!isNeeded) {
            timer = loop.schedule(periodMs(), this::round);
            return;
        }
        busy = true;
        long begunMs = clock.monotonicMs();
        Seizure order = seizures.poll();
        var unused = tokens.look()
                .thenCompose(look -> order == null ? recognize(look, begunMs) : obey(order, look, begunMs))
                .whenComplete((wasContested, error) -> {
                    busy = false;
                    timer = loop.schedule(seizures.isEmpty() ? periodMs() : 0, this::round);
                    String reason = error == null
                            ? null
                            : String.valueOf(Steps.cause(error).getMessage());
                    if (reason != null) {
                        failAll(reason);
                    }
                    if (order != null && reason == null) {
                        order.wasContested().complete(wasContested);
                    } else if (order != null) {
                        order.wasContested().completeExceptionally(new IOException(reason));
                    }
                });
    }

    /** Proceeds unless the bucket may be a wrong one. One in which this process has seen the token is the right one. */
    private CompletableFuture<Boolean> recognize(WriterTokens.Look look, long begunMs) {
        if (era > 0 || !look.version().equals(ObjectStore.ABSENT)) {
            return proceed(look, begunMs);
        }
        return tokens.recognition().isUnknown().thenCompose(isUnknown -> {
            if (!isUnknown) {
                return proceed(look, begunMs);
            }
            accept(look, begunMs);
            String reason = tokens.bucket().store().name() + " has none of the topics that this cluster has uploaded";
            alarms.raise(
                    UNKNOWN_ALARM,
                    Alarm.Level.WARNING,
                    reason + ". The broker writes nothing there, and keeps its records on its disks",
                    "Check " + RemoteConfig.URL
                            + ", and that its volume is mounted. Only if the former bucket is lost or given up, run moldau remote own.");
            return CompletableFuture.failedFuture(new IOException(reason));
        });
    }

    /** Completes with whether the order was needed. */
    private CompletableFuture<Boolean> obey(Seizure order, WriterTokens.Look first, long begunMs) {
        if (!first.isContested()) {
            standing.onRead(first.file());
        }
        boolean isNeeded = alarms.isRaised(UNKNOWN_ALARM) || first.isContested() || !standing.isKnown();
        standing.onOrder();
        return (first.isContested() ? tokens.seize(order.disksWin()) : completedFuture(first))
                .thenCompose(look -> proceed(look, begunMs))
                .thenApply(done -> isNeeded);
    }

    private CompletableFuture<Boolean> proceed(WriterTokens.Look look, long begunMs) {
        if (!accept(look, begunMs)) {
            return completedFuture(false);
        } else if (renewedMs != NEVER && renewedMs >= wantedMs.get() && !standing.hasNewsFor(look.file())) {
            return completedFuture(permit(begunMs));
        }
        long renewalMs = clock.monotonicMs();
        return tokens.renew(look).thenApply(renewed -> {
            if (!accept(renewed, renewalMs)) {
                return false;
            }
            renewedMs = renewalMs;
            // No broker of any copy has run with this bucket before the first token.
            boolean isNew = look.version().equals(ObjectStore.ABSENT);
            if (isNew && Objects.requireNonNull(renewed.file()).sequence() == 1) {
                settledMs = renewalMs;
            } else if (!isNew && resumedMs == NEVER && settledMs == NEVER) {
                resumedMs = renewalMs;
            }
            return permit(begunMs);
        });
    }

    /** Takes note of what the bucket had at a time, and returns whether the token is not contested. */
    private boolean accept(WriterTokens.Look look, long atMs) {
        WriterFile file = look.file();
        if (file == null || look.isContested() || file.era() != era) {
            permittedUntilMs = NEVER;
            renewedMs = NEVER;
            settledMs = NEVER;
            inGrace = null;
        }
        if (file != null) {
            alarms.clear(UNKNOWN_ALARM);
            disksWin = file.disksWin();
            era = file.era();
            takeOvers = file.takeOvers();
            if (look.isContested()) {
                onContested(file);
                return false;
            }
        }
        contest = null;
        alarms.clear(ALARM);
        standing.onRead(file);
        reportMove();
        checkedUntilMs = atMs + VALID_PERIODS * periodMs();
        drain(readers).forEach(reader -> reader.complete(true));
        return true;
    }

    /** Lets the writers go on if a renewal had had its grace when the round began. */
    private boolean permit(long begunMs) {
        if (inGrace != null && begunMs >= inGrace.settledMs()) {
            settledMs = inGrace.begunMs();
            inGrace = null;
        }
        if (inGrace == null && settledMs < renewedMs) {
            inGrace = new Renewal(renewedMs, clock.monotonicMs() + GRACE_PERIODS * periodMs());
        }
        if (settledMs != NEVER) {
            permittedUntilMs = checkedUntilMs;
            drain(writers).forEach(writer -> writer.complete(true));
        }
        return settledMs != NEVER;
    }

    /** Within the grace a peer vouches for a new broker. */
    private void reportMove() {
        if (standing.isKnown()) {
            alarms.clear(MOVED_ALARM);
        } else if (settledMs != NEVER && standing.hasMoved()) {
            alarms.raise(
                    MOVED_ALARM,
                    Alarm.Level.WARNING,
                    MAY_BE_COPY + ". It deletes no records in "
                            + tokens.bucket().store().name(),
                    "If it is a copy that shares the bucket, stop it and give it a copy of the bucket under another "
                            + RemoteConfig.URL
                            + ". If it has a bucket of its own, or is the original with new addresses or paths, run moldau remote own.");
        }
    }

    private void onContested(WriterFile file) {
        String reason =
                "two clusters with this id have used " + tokens.bucket().store().name() + ": the metadata store of "
                        + file.rival() + " lacks the token that " + file.holder() + " has written there";
        checkedUntilMs = NEVER;
        contest = reason;
        alarms.raise(
                ALARM,
                Alarm.Level.WARNING,
                reason + ". Neither cluster uploads, or deletes anything of a tiered topic",
                "If one is a copy, stop it or give it another " + RemoteConfig.URL
                        + ", and then run moldau remote own on the original. If this cluster has come back from a backup, run moldau remote own --from-backup.");
        failAll(reason);
    }

    private void failAll(String reason) {
        drain(readers).forEach(reader -> reader.completeExceptionally(new IOException(reason)));
        drain(writers).forEach(writer -> writer.completeExceptionally(new IOException(reason)));
    }

    private static List<CompletableFuture<Boolean>> drain(List<CompletableFuture<Boolean>> queue) {
        List<CompletableFuture<Boolean>> all = List.copyOf(queue);
        queue.clear();
        return all;
    }
}
