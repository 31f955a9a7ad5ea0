package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.common.Group;
import io.moldau.broker.coordinator.group.common.GroupMetric;
import io.moldau.broker.coordinator.group.common.Groups;
import io.moldau.broker.coordinator.group.common.ShardContext;
import io.moldau.broker.coordinator.group.common.Tombstones;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes expired offsets and groups of a shard periodically, and the offsets of a topic when the topic is deleted.
 * Each sweep consists of many short tasks, so that the loop can serve requests between them. The next sweep repeats
 * what the log refused.
 */
final class ExpirySweep {

    private static final Logger LOG = LoggerFactory.getLogger(ExpirySweep.class);

    /** The number of groups that one task checks. */
    private static final int GROUPS_PER_TASK = 500;

    private static final long RETRY_MS = 10_000;

    private final ShardContext context;
    private final Groups groups;
    private final GroupKinds kinds;
    private final OffsetExpiry expiry;
    private Loop.@Nullable Timer timer;
    private boolean stopped;
    private Map<String, Long> deletedTopics = Map.of();
    private boolean retrying;

    ExpirySweep(ShardContext context, Groups groups, GroupKinds kinds, OffsetExpiry expiry) {
        this.context = context;
        this.groups = groups;
        this.kinds = kinds;
        this.expiry = expiry;
    }

    void start() {
        timer = context.loop().schedule(context.config().retentionCheckIntervalMs(), this::sweep);
    }

    private void sweep() {
        groups.all().forEach(Group::retryStoring);
        kinds.all().forEach(kind -> delete(kind.orphans(deletedTopics), GroupMetric.OFFSETS_DELETED));
        long nowMs = context.clock().wallMs();
        walk(
                context.stored().groupIds().iterator(),
                GroupMetric.OFFSETS_EXPIRED,
                id -> expiry.expired(id, nowMs),
                this::start);
    }

    /** Deletes all offsets of topics that have just been deleted. */
    void deleteOffsetsOf(Collection<String> topics) {
        deleteOffsets(topics.stream().distinct().collect(Collectors.toMap(topic -> topic, topic -> Long.MAX_VALUE)));
    }

    /** Deletes the offsets that were committed before the deletion of their topic. */
    void onDeletedTopics(Map<String, Long> deletedAtMs) {
        deletedTopics = deletedAtMs;
        deleteOffsets(deletedAtMs);
    }

    /** The wall time up to which offsets of this topic belong to a deleted one; the lowest long if none is known. */
    long deletedAtMs(String topic) {
        return deletedTopics.getOrDefault(topic, Long.MIN_VALUE);
    }

    private void deleteOffsets(Map<String, Long> deletedAtMs) {
        if (stopped || deletedAtMs.isEmpty()) {
            return;
        }
        kinds.all().forEach(kind -> delete(kind.orphans(deletedAtMs), GroupMetric.OFFSETS_DELETED));
        // At once, because a transaction that commits during the walk may add offsets to a group that it has passed.
        delete(expiry.pendingOfTopics(deletedAtMs), GroupMetric.OFFSETS_DELETED);
        walk(
                context.stored().groupIds().iterator(),
                GroupMetric.OFFSETS_DELETED,
                id -> expiry.ofTopics(id, deletedAtMs),
                () -> {});
    }

    private void delete(List<GroupRecord> records, GroupMetric metric) {
        if (!records.isEmpty()) {
            LOG.info("{}: deletes {} offsets and groups", context.partition(), records.size());
            context.metrics().add(metric, Tombstones.countOffsets(records));
            Tombstones.append(context.journal(), records, this::onDeleted);
        }
    }

    private void walk(
            Iterator<String> ids, GroupMetric metric, Function<String, List<GroupRecord>> tombstones, Runnable done) {
        if (stopped) {
            return;
        }
        List<GroupRecord> records = new ArrayList<>();
        for (int i = 0; i < GROUPS_PER_TASK && ids.hasNext(); i++) {
            records.addAll(tombstones.apply(ids.next()));
        }
        delete(records, metric);
        if (ids.hasNext()) {
            context.loop().execute(() -> walk(ids, metric, tombstones, done));
        } else {
            done.run();
        }
    }

    private void onDeleted(ErrorCode error) {
        if (error != ErrorCode.NONE) {
            LOG.warn("{}: failed to delete offsets, which may return after a failover: {}", context.partition(), error);
            if (!retrying && !deletedTopics.isEmpty()) {
                retrying = true;
                context.loop().schedule(RETRY_MS, () -> {
                    retrying = false;
                    deleteOffsets(deletedTopics);
                });
            }
        }
    }

    void stop() {
        stopped = true;
        if (timer != null) {
            timer.cancel();
        }
    }
}
