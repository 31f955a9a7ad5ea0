package io.moldau.broker.tier.restore;

import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.bucket.BucketJson;
import io.moldau.broker.tier.bucket.ClusterFile;
import io.moldau.broker.tier.bucket.TopicFile;
import io.moldau.config.RemoteConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the files of the topics and of the cluster current, while this broker is the controller. It reads each file once
 * in a term, and then sends a request only for a change. On the controller loop.
 */
public final class BucketDescriber {
    private static final Logger LOG = LoggerFactory.getLogger(BucketDescriber.class);
    private static final String ALARM = "bucket-descriptions";
    private static final long MIN_PERIOD_MS = 500;
    private static final long MAX_PERIOD_MS = 300_000;
    private static final ClusterFile NOTHING =
            new ClusterFile(ClusterFile.VERSION, List.of(), List.of(), List.of(), List.of());

    private final Bucket bucket;
    private final ClusterState state;
    private final Supplier<RemoteConfig> config;
    private final BooleanSupplier isInCharge;
    private final ForgottenTopics forgotten;
    private final Alarms alarms;

    /** What the files of the tiered topics say, as far as they exist and are this cluster's. */
    private Map<String, TopicFile> written = new HashMap<>();

    /** What the cluster's file says; null until it is read. */
    private @Nullable ClusterFile saved;

    /** When the cluster's file is compared next, on the monotonic clock. */
    private long dueMs = Long.MIN_VALUE;

    /** Begins at once. {@code isInCharge}: whether this broker is the controller, and topics may be tiered. */
    public static void keep(
            Bucket bucket,
            ClusterState state,
            Supplier<RemoteConfig> config,
            BooleanSupplier isInCharge,
            ForgottenTopics forgotten,
            Alarms alarms) {
        new BucketDescriber(bucket, state, config, isInCharge, forgotten, alarms).schedule();
    }

    private BucketDescriber(
            Bucket bucket,
            ClusterState state,
            Supplier<RemoteConfig> config,
            BooleanSupplier isInCharge,
            ForgottenTopics forgotten,
            Alarms alarms) {
        this.bucket = bucket;
        this.state = state;
        this.config = config;
        this.isInCharge = isInCharge;
        this.forgotten = forgotten;
        this.alarms = alarms;
    }

    private void schedule() {
        bucket.loop().schedule(Math.min(config.get().intervalMs(), periodMs()), this::round);
    }

    /** Half of the limit, which leaves the other half for the wait until a round, and for the round. */
    private long periodMs() {
        long maxAgeMs = config.get().settings().getLong("moldau.remote.upload.max.age.ms");
        return maxAgeMs < 0 ? MAX_PERIOD_MS : Math.max(MIN_PERIOD_MS, Math.min(MAX_PERIOD_MS, maxAgeMs / 2));
    }

    private void round() {
        if (!isInCharge.getAsBoolean()) {
            written = new HashMap<>();
            saved = null;
            dueMs = Long.MIN_VALUE;
            alarms.clear(ALARM);
            forgotten.reset();
            schedule();
            return;
        }
        List<String> problems = new ArrayList<>();
        var unused = CompletableFuture.completedFuture(true)
                .thenCompose(begun -> writeTopics(problems))
                .thenCompose(topics -> writeCluster())
                .thenCompose(cluster -> forgotten.check())
                .whenComplete((done, error) -> {
                    if (error != null) {
                        problems.add(problem(error));
                    }
                    report(problems);
                    schedule();
                });
    }

    private String problem(Throwable error) {
        Throwable cause = Steps.cause(error);
        if (cause instanceof RuntimeException defect && !(cause instanceof ApiException)) {
            bucket.loop().onContained("describing the cluster in the bucket", defect);
        }
        return String.valueOf(cause.getMessage());
    }

    private void report(List<String> problems) {
        if (problems.isEmpty()) {
            alarms.clear(ALARM);
        } else {
            LOG.debug("the descriptions in the bucket are not current: {}", problems);
            alarms.raise(
                    ALARM,
                    Alarm.Level.WARNING,
                    "the bucket's copy of settings and committed offsets is not current: " + problems.get(0),
                    "Check the store. Until then a restore brings back an older state.");
        }
    }

    /** A damaged file keeps no other from being written. The first upload of a topic creates its file. */
    private CompletableFuture<?> writeTopics(List<String> problems) {
        Map<String, TopicFile> before = written;
        written = new HashMap<>();
        List<TopicFile> changed = new ArrayList<>();
        TopicFiles topics = state.topics();
        for (TopicFile topic : topics.describe(each ->
                topics.mentionsTiering(each) || before.containsKey(each.id().toString()))) {
            TopicFile known = before.get(topic.id());
            if (known != null) {
                written.put(topic.id(), known);
            }
            if (!topic.equals(known)) {
                changed.add(topic);
            }
        }
        return Steps.each(
                changed,
                topic -> state.topics()
                        .write(bucket, Uuid.parse(topic.id()), false)
                        .handle((exists, error) -> {
                            if (error == null) {
                                written.put(topic.id(), topic);
                            } else {
                                problems.add(problem(error));
                            }
                            return error == null;
                        }));
    }

    private CompletableFuture<Boolean> writeCluster() {
        long nowMs = state.clock().monotonicMs();
        if (nowMs < dueMs) {
            return CompletableFuture.completedFuture(false);
        }
        String clusterId = state.topics().clusterId();
        ClusterFile known = saved;
        CompletableFuture<ClusterFile> before = known != null
                ? CompletableFuture.completedFuture(known)
                : ClusterFile.read(bucket, clusterId).thenApply(found -> found == null ? NOTHING : found);
        return before.thenCompose(last -> state.collect(last).thenCompose(now -> {
            // After a failed write the bucket may have either.
            saved = null;
            CompletableFuture<?> put = now.equals(last)
                    ? CompletableFuture.completedFuture(true)
                    : replace(clusterId, last, now, known == null);
            return put.thenApply(done -> {
                saved = now;
                dueMs = nowMs + periodMs();
                return true;
            });
        }));
    }

    /**
     * Settings that this controller has never seen may have been lost with the metadata, and not removed by a user. The
     * bucket then has their only copy, which stays under another key.
     */
    private CompletableFuture<?> replace(String clusterId, ClusterFile last, ClusterFile now, boolean isInherited) {
        String key = ClusterFile.keyOf(clusterId);
        String aside = clusterId + ClusterFile.REPLACED + state.clock().wallMs();
        CompletableFuture<?> kept = isInherited && !now.hasSettingsOf(last)
                ? bucket.call(store -> store.put(ClusterFile.keyOf(aside), BucketJson.write(last)))
                        .thenRun(() -> LOG.warn(
                                "the cluster lacks ACLs, quotas or group settings that the bucket had."
                                        + " To add them, run moldau remote restore --all --cluster {}",
                                aside))
                : CompletableFuture.completedFuture(true);
        return kept.thenCompose(done -> bucket.call(store -> store.put(key, BucketJson.write(now))));
    }
}
