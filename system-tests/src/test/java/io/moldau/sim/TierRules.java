package io.moldau.sim;

import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.bucket.SimObjectStore;
import io.moldau.sim.check.BatchMark;
import io.moldau.sim.check.BrokenRuleError;
import io.moldau.sim.check.BucketLog;
import io.moldau.sim.check.LocalLog;
import io.moldau.sim.check.ManifestRules;
import io.moldau.sim.check.RetentionLimits;
import io.moldau.sim.check.Rule;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The rules of tiered storage. They read the disks, the bucket and the metadata store. No rule holds for the objects of
 * a topic that is being deleted, except that they are gone in the end.
 */
final class TierRules {
    /** A look at all disks costs as much as many events. A change of the bucket or of the metadata causes one, too. */
    private static final int LOOK_EVERY_MS = 100;

    private static final int SETTLE_LIMIT_MS = 60_000;

    /** The clocks of writers and brokers differ by up to this part of the time since the start. */
    private static final int DRIFT_ONE_IN = 25;

    /** One partition of one topic of its name. */
    private static final class Watched {
        final TopicPartition id;
        final Uuid topicId;
        final String directory;

        /** The highest start that a replica or a manifest has had. */
        long start;

        /** The objects that the last review has covered: no other one can break a rule. Empty before the first. */
        Set<String> reviewed = Set.of();

        Watched(TopicPartition id, Uuid topicId) {
            this.id = id;
            this.topicId = topicId;
            this.directory = Bucket.directoryOf(id.topic(), topicId) + id.partition() + "/";
        }
    }

    private final World world;
    private final SimObjectStore bucket;
    private final long defaultAgeMs;
    private final ManifestRules manifests;
    private final Set<String> changed = new LinkedHashSet<>();
    private final Map<String, Manifest> heads = new HashMap<>();
    private final Map<String, RetentionLimits> limits = new HashMap<>();
    private Map<String, Watched> partitions = Map.of();
    private long zxid = -1;
    private long nextLookMs;
    private long latestWallMs;

    /**
     * Checks after each event from now on.
     *
     * @param defaultAgeMs the brokers' {@code log.retention.ms}
     */
    TierRules(World world, long defaultAgeMs) {
        this.world = world;
        this.bucket = world.bucket();
        this.defaultAgeMs = defaultAgeMs;
        this.manifests = new ManifestRules(bucket, this::requireCommitted);
        bucket.onChange(this::onChange);
        world.afterEachEvent(this::review);
    }

    private void onChange(String key) {
        String directory = BucketLog.directoryOf(key);
        Watched partition = partitions.get(directory);
        if (partition == null || partition.reviewed.isEmpty() || partition.reviewed.contains(key)) {
            changed.add(directory);
        }
        nextLookMs = 0;
    }

    private void review() {
        boolean look = world.timeline().nowMs() >= nextLookMs;
        if (zxid != world.zooKeeper().tree().zxid() && !world.storeMistakes().isDisplaced()) {
            zxid = world.zooKeeper().tree().zxid();
            readMetadata();
            look = true;
        }
        if (look || world.timeline().mayHaveChanged(null, null)) {
            readClocks(); // an event of the whole world may have made one jump
        }
        if (!changed.isEmpty()) {
            changed.forEach(this::reviewObjects);
            changed.clear();
        }
        for (Watched partition : partitions.values()) {
            reviewStart(partition, world.invariants().highestStart(partition.id));
            if (look && !world.invariants().isSuspended(partition.id)) {
                requireCovered(partition);
            }
        }
        if (look) {
            nextLookMs = world.timeline().nowMs() + LOOK_EVERY_MS;
        }
    }

    private void readClocks() {
        world.brokers()
                .forEach(node ->
                        latestWallMs = Math.max(latestWallMs, node.clock().wallMs()));
    }

    private void readMetadata() {
        Map<String, Watched> now = new TreeMap<>();
        for (TopicPartition id : world.store().inSync().keySet()) {
            String topic = id.topic();
            Uuid topicId = topic.startsWith("__") ? null : idOf(id);
            if (topicId != null
                    && !world.store().isDeleting(topic)
                    && !world.invariants().isDeleted(topic)) {
                Watched fresh = new Watched(id, topicId);
                now.put(fresh.directory, partitions.getOrDefault(fresh.directory, fresh));
                limits.put(topic, limitsOf(topic).or(world.store().settings(topic), defaultAgeMs));
            }
        }
        partitions = now;
    }

    /** A topic keeps its id while its node lacks one, as after a write by an old tool. */
    private @Nullable Uuid idOf(TopicPartition id) {
        Uuid stored = world.store().topicId(id.topic());
        return stored != null || !world.store().hasTopic(id.topic())
                ? stored
                : partitions.values().stream()
                        .filter(each -> each.id.equals(id))
                        .map(each -> each.topicId)
                        .findAny()
                        .orElse(null);
    }

    private RetentionLimits limitsOf(String topic) {
        return limits.getOrDefault(topic, RetentionLimits.NONE);
    }

    private void reviewObjects(String directory) {
        Watched partition = partitions.get(directory);
        BucketLog log = partition == null ? null : BucketLog.read(bucket, directory);
        if (partition == null || log == null) {
            manifests.onRemoved(directory);
            heads.remove(directory);
            return;
        }
        partition.reviewed = manifests.review(log);
        heads.put(directory, log.manifest());
        reviewStart(partition, log.manifest().startOffset());
    }

    private void requireCommitted(BucketLog log, List<BatchMark> uploaded) {
        if (world.invariants().isSuspended(log.partition())) {
            return;
        }
        long from = uploaded.get(0).baseOffset();
        long to = uploaded.get(uploaded.size() - 1).nextOffset();
        List<BatchMark> committed = world.invariants().committed(log.partition(), from, to);
        if (!committed.equals(uploaded)) {
            throw Rule.UPLOADED_IS_COMMITTED.broken(log.directory(), uploaded + " instead of " + committed);
        }
    }

    private void reviewStart(Watched partition, long start) {
        if (start <= partition.start || world.invariants().isSuspended(partition.id)) {
            return;
        }
        TopicPartition id = partition.id;
        long end = world.invariants().committedEnd(id);
        List<BatchMark> batches = new ArrayList<>(world.invariants().committed(id, partition.start, end));
        Map<Long, BatchMark> uncommitted = new TreeMap<>();
        for (SimNode node : world.brokers()) {
            logsOf(partition, node.id())
                    .forEach(log -> log.marksFrom(end).forEach(mark -> uncommitted.put(mark.baseOffset(), mark)));
        }
        batches.addAll(uncommitted.values());
        readClocks();
        long nowMs = latestWallMs + world.timeline().nowMs() / DRIFT_ONE_IN;
        limitsOf(id.topic()).requireAllowed(id, batches, start, world.records().deletedBefore(id), nowMs);
        partition.start = start;
    }

    private List<LocalLog> logsOf(Watched partition, int broker) {
        return LocalLog.on(world.broker(broker).disks(), partition.id, partition.topicId);
    }

    /** Each replica that can become leader has the records that are not deleted, or the bucket has them. */
    private void requireCovered(Watched partition) {
        Manifest manifest = heads.get(partition.directory);
        long covered = Math.max(partition.start, manifest == null ? 0 : manifest.endOffset());
        for (int broker : world.store().inSync(partition.id)) {
            if (!LocalLog.mayBeginAfter(world.broker(broker).disks(), partition.id, covered)) {
                continue;
            }
            // Beside the log in use there may be an older one, in a directory that log.dirs has lacked.
            List<LocalLog> logs = logsOf(partition, broker);
            boolean lacks = logs.stream().allMatch(log -> log.bases().first() > covered);
            for (LocalLog log : logs) {
                if (lacks && !world.lostWrites().isTainted(broker, partition.id)) {
                    throw Rule.BUCKET_HAS_THE_REST.broken(
                            log, "it begins at " + log.bases().first() + ", and the bucket ends at " + covered);
                }
            }
        }
    }

    /** Waits, after the faults and the writes, until the bucket has all sealed segments and nothing else. */
    void awaitSettled() {
        for (int ms = 0; ; ms += LOOK_EVERY_MS) {
            BrokenRuleError broken = unsettled();
            if (broken == null) {
                return;
            } else if (ms > SETTLE_LIMIT_MS) {
                throw broken;
            }
            world.runFor(LOOK_EVERY_MS);
        }
    }

    /** The rule that would be broken if this were the end. */
    @Nullable
    BrokenRuleError unsettled() {
        Set<String> needed = new HashSet<>();
        for (Watched partition : partitions.values()) {
            String topic = partition.id.topic();
            boolean tiered = Boolean.parseBoolean(world.store().settings(topic).get(TopicTiering.ENABLE));
            BucketLog log = BucketLog.read(bucket, partition.directory);
            BrokenRuleError broken = tiered ? lateUpload(partition) : lateReturn(partition);
            if (broken != null) {
                return broken;
            }
            needed.add(Bucket.directoryOf(topic, partition.topicId) + "topic.json");
            if (log != null && (tiered || log.segments().isEmpty())) {
                needed.addAll(log.keys());
            }
        }
        List<Object> orphans = new ArrayList<>(bucket.unfinished());
        bucket.keys(Bucket.TOPICS).stream().filter(key -> !needed.contains(key)).forEach(orphans::add);
        return orphans.isEmpty()
                ? null
                : Rule.NO_ORPHAN_STAYS.broken("the bucket", orphans.size() + ", such as " + orphans.get(0));
    }

    private @Nullable BrokenRuleError lateUpload(Watched partition) {
        Manifest manifest = heads.get(partition.directory);
        long uploaded = Math.max(partition.start, manifest == null ? 0 : manifest.endOffset());
        int leader = world.store().leader(partition.id);
        // The segment of a transaction that stays open has to wait.
        long stable = world.invariants().isSuspended(partition.id)
                ? Long.MAX_VALUE
                : world.invariants().highestStable(partition.id);
        for (LocalLog log : leader < 0 ? List.<LocalLog>of() : logsOf(partition, leader)) {
            Long sealed = log.bases().floor(stable);
            if (sealed != null && sealed > uploaded) {
                return Rule.SEALED_IS_UPLOADED.broken(
                        log,
                        "sealed up to " + sealed + ", uploaded up to " + uploaded + ", with "
                                + world.store().settings(partition.id.topic()));
            }
        }
        return null;
    }

    private @Nullable BrokenRuleError lateReturn(Watched partition) {
        for (int broker : world.store().inSync(partition.id)) {
            for (LocalLog log : logsOf(partition, broker)) {
                if (log.bases().first() > partition.start) {
                    return Rule.RECORDS_RETURN.broken(
                            log, "it begins at " + log.bases().first() + " instead of " + partition.start);
                }
            }
        }
        return null;
    }
}
