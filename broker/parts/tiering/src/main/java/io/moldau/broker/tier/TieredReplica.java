package io.moldau.broker.tier;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.RemoteCopy;
import io.moldau.broker.log.RemoteLog;
import io.moldau.broker.log.RemoteRecords;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.tier.bucket.LostRecordsException;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.config.RemoteConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.Backoff;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A replica with its partition in the bucket. Runs its duties in turn. Owned by a {@link TierShard}, on its loop. */
public final class TieredReplica implements RemoteLog {
    private static final Logger LOG = LoggerFactory.getLogger(TieredReplica.class);

    /**
     * A duty whose last step has failed.
     *
     * @param sinceMs the first of the consecutive failures, on the wall clock
     * @param retryMs on the monotonic clock
     * @param isLoss whether the store answers, and lacks records
     */
    public record Failure(String duty, String reason, int count, long sinceMs, long retryMs, boolean isLoss) {}

    private final Partition partition;
    private final RemotePartition objects;
    private final TierPorts ports;
    private final ManifestKeeper manifests = new ManifestKeeper(this);
    private final Map<Duty, Failure> failures = new LinkedHashMap<>(0);
    private List<Duty> duties = List.of();
    private @Nullable Supplier<RemoteRecords> readerSource;
    private @Nullable RemoteRecords reader;
    private Runnable onRetired = () -> {};
    private @Nullable RemoteCopy copy;
    private final Queue<Runnable> submitted = new ArrayDeque<>(0);
    private Runnable onLoss = () -> {};
    private int next;
    private boolean busy;
    private boolean ended;

    TieredReplica(Partition partition, RemotePartition objects, TierPorts ports) {
        this.partition = partition;
        this.objects = objects;
        this.ports = ports;
    }

    void assign(List<Duty> all) {
        duties = all;
    }

    /** Takes the source of its reader, which is asked at the first read. */
    public void readWith(Supplier<RemoteRecords> source) {
        readerSource = source;
    }

    @Override
    public RemoteRecords records() {
        if (reader == null) {
            reader = Objects.requireNonNull(readerSource).get();
        }
        return reader;
    }

    /** Takes the checks of its objects. */
    public void checkWith(RemoteCopy checks) {
        copy = checks;
    }

    @Override
    public @Nullable RemoteCopy copy() {
        return copy;
    }

    public Partition partition() {
        return partition;
    }

    public Log log() {
        return partition.log();
    }

    public RemotePartition objects() {
        return objects;
    }

    public ManifestKeeper manifests() {
        return manifests;
    }

    public TierPorts ports() {
        return ports;
    }

    public Loop loop() {
        return objects.bucket().loop();
    }

    /** Whether this broker no longer has the replica, or stops: its log may be closed. */
    public boolean hasEnded() {
        return ended;
    }

    public List<Failure> failures() {
        return List.copyOf(failures.values());
    }

    /** Whether readers wait for an object that is missing or wrong. */
    public boolean readersSuspectLoss() {
        return reader != null && reader.suspectsLoss();
    }

    /** What keeps readers waiting at present, or null. It is tried again whenever they ask. */
    public @Nullable Failure readFailure() {
        String reason = reader == null ? null : reader.obstacle();
        return reason == null
                ? null
                : new Failure(
                        "reading",
                        reason,
                        1,
                        ports.clock().wallMs(),
                        ports.clock().monotonicMs(),
                        false);
    }

    @Override
    public CompletableFuture<@Nullable Tail> tail() {
        return objects.manifest()
                .thenCompose(stored -> rival().thenApply(rival -> requireOwn(stored, rival)))
                .thenCompose(stored -> {
                    if (stored == null
                            || stored.manifest().startOffset()
                                    >= stored.manifest().endOffset()) {
                        return CompletableFuture.completedFuture(null);
                    }
                    Manifest manifest = stored.manifest();
                    if (manifest.releasing() && partition.awaitedLeadership() == null) {
                        // The leader has all records. A replica that is to lead has no other source.
                        return CompletableFuture.completedFuture(null);
                    }
                    return objects.segmentAt(manifest, manifest.endOffset() - 1)
                            .thenCompose(last -> objects.read(Objects.requireNonNull(last), SegmentFiles.SNAPSHOT))
                            .thenApply(snapshot -> new Tail(
                                    manifest.startOffset(),
                                    manifest.endOffset(),
                                    manifest.epochs(),
                                    ByteBuffer.wrap(snapshot)));
                });
    }

    @Override
    public CompletableFuture<Long> assumedStart() {
        return objects.manifest()
                .thenApply(stored ->
                        stored == null ? Long.MAX_VALUE : stored.manifest().assumedStart());
    }

    /** Why the bucket may have the records of a copy of this cluster; empty if it cannot. Completes on the loop. */
    CompletableFuture<Optional<String>> rival() {
        CompletableFuture<Optional<String>> answer = ports.writer()
                .checked()
                .handle((checked, error) -> Optional.ofNullable(error).map(each -> String.valueOf(each.getMessage())));
        return answer.isDone() ? answer : answer.whenCompleteAsync((rival, error) -> {}, loop());
    }

    /** A replica that continues a manifest serves its records as its own. */
    private RemotePartition.@Nullable Stored requireOwn(
            RemotePartition.@Nullable Stored stored, Optional<String> rival) {
        if (stored == null) {
            return null;
        }
        Manifest manifest = stored.manifest();
        String doubt = rival.orElse(null);
        if (!manifest.clusterId().equals(ports.clusterId())) {
            doubt = "it belongs to the cluster " + manifest.clusterId();
        } else if (doubt == null && manifests.isOverruled(manifest) && partition.awaitedLeadership() == null) {
            doubt = ManifestKeeper.UNCOMPARED;
        }
        if (doubt != null) {
            throw new UncheckedIOException(
                    new IOException(objects.key(RemotePartition.MANIFEST) + " is not continued: " + doubt));
        }
        return stored;
    }

    /** Runs a step once, as soon as no other one runs. Fails with an {@link IOException} if the replica ends before. */
    public <T> CompletableFuture<T> submit(Supplier<CompletableFuture<T>> step) {
        var turn = new CompletableFuture<Boolean>();
        submitted.add(() -> turn.complete(true));
        loop().execute(this::work);
        return turn.thenCompose(begun -> ended
                        ? CompletableFuture.<T>failedFuture(new IOException("the broker no longer serves the replica"))
                        : step.get())
                .whenComplete((result, error) -> loop().execute(() -> {
                    busy = false;
                    work();
                }));
    }

    /** Begins the next step that is due, unless one is running. */
    public void work() {
        if (!busy && !submitted.isEmpty()) {
            busy = true;
            submitted.remove().run();
        }
        for (int asked = 0; asked < duties.size() && !busy && !ended; asked++) {
            Duty duty = duties.get(next);
            next = (next + 1) % duties.size();
            Failure failure = failures.get(duty);
            if (failure == null || failure.retryMs() <= ports.clock().monotonicMs()) {
                begin(duty);
            }
        }
    }

    private void begin(Duty duty) {
        CompletableFuture<?> step;
        try {
            step = duty.step();
        } catch (ApiException e) {
            step = CompletableFuture.failedFuture(e);
        }
        if (step == null) {
            if (!duty.isWaiting()) {
                failures.remove(duty);
            }
            return;
        }
        busy = true;
        var unused = step.whenComplete((result, error) -> loop().execute(() -> {
            busy = false;
            if (error == null) {
                failures.remove(duty);
            } else if (!ended) {
                onFailure(duty, error);
            }
            work();
        }));
    }

    private void onFailure(Duty duty, Throwable error) {
        Throwable cause = error;
        while ((cause instanceof CompletionException || cause instanceof UncheckedIOException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof RuntimeException defect && !(cause instanceof ApiException)) {
            loop().onContained(duty.name() + " " + partition.id(), defect);
        }
        Failure last = failures.get(duty);
        int count = last == null ? 1 : last.count() + 1;
        String reason = String.valueOf(cause.getMessage());
        if (last == null) {
            LOG.warn("{}: {} has failed, and is tried again: {}", partition.id(), duty.name(), reason);
        }
        RemoteConfig config = ports.config().get();
        long delayMs = new Backoff(config.retryMs(), config.maxRetryMs(), ports.random()).delayMs(count);
        long sinceMs = last == null ? ports.clock().wallMs() : last.sinceMs();
        failures.put(
                duty,
                new Failure(
                        duty.name(),
                        reason,
                        count,
                        sinceMs,
                        ports.clock().monotonicMs() + delayMs,
                        cause instanceof LostRecordsException));
        loop().schedule(delayMs, this::work);
        if (cause instanceof LostRecordsException && (last == null || !last.isLoss())) {
            onLoss.run();
        }
    }

    void onChange() {
        duties.forEach(Duty::onChange);
        loop().execute(this::work);
    }

    void onLoss(Runnable listener) {
        onLoss = listener;
    }

    void onRetired(Runnable listener) {
        onRetired = listener;
    }

    /** Ends the duties of a replica that has never used the bucket. It gets new ones if it begins to. */
    public void retire() {
        if (!ended) {
            end();
            onRetired.run();
        }
    }

    void end() {
        ended = true;
        duties.forEach(Duty::onChange);
    }
}
