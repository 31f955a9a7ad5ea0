package io.moldau.broker.coordinator.group.share;

import io.moldau.broker.coordinator.group.common.GroupErrors;
import io.moldau.broker.coordinator.group.common.ShardContext;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.ShareStateRecord;
import io.moldau.broker.coordinator.group.record.StoredShareState;
import io.moldau.broker.coordinator.sharestate.SharePartitionKey;
import io.moldau.broker.coordinator.sharestate.ShareState;
import io.moldau.broker.coordinator.sharestate.ShareStateStore.Loaded;
import io.moldau.broker.coordinator.sharestate.StateCall;
import io.moldau.broker.coordinator.sharestate.StateReply;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.runtime.Gather;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the reads and writes of delivery states that the leaders of partitions send, and fences those that are late.
 * Finds the states of deleted topics. Owned by the partition's loop.
 */
public final class ShareStates {
    private static final Logger LOG = LoggerFactory.getLogger(ShareStates.class);

    /** A read whose id is at most this far below that of the last read is an earlier one of the same store. */
    private static final long LATE_READS = 1 << 24;

    private final ShardContext context;
    private final Supplier<MetadataImage> image;

    ShareStates(ShardContext context, Supplier<MetadataImage> image) {
        this.context = context;
        this.image = image;
    }

    /** The stored delivery states of every share group of this partition. */
    public List<Map.Entry<SharePartitionKey, StoredShareState>> all() {
        context.loop().assertOnLoop();
        List<Map.Entry<SharePartitionKey, StoredShareState>> all = new ArrayList<>();
        context.stored().shareStates().forEach((key, stored) -> all.add(Map.entry(key, stored)));
        return all;
    }

    /**
     * Applies calls in their order, as one batch if they fit.
     *
     * @param done receives a reply for each call, now or later, when every in-sync replica has what it tells of
     */
    public void apply(List<StateCall> calls, Consumer<List<StateReply>> done) {
        context.loop().assertOnLoop();
        Map<SharePartitionKey, StoredShareState> changes = new LinkedHashMap<>();
        List<StateReply> replies = new ArrayList<>(calls.size());
        for (StateCall call : calls) {
            replies.add(decide(call, changes));
        }
        Consumer<ErrorCode> onReplicated = error -> {
            if (error == ErrorCode.NONE) {
                done.accept(replies);
            } else if (!GroupErrors.isTooLarge(error)) {
                done.accept(StateReply.failed(calls, error));
            } else if (calls.size() > 1) {
                applyInHalves(calls, done);
            } else {
                LOG.warn(
                        "{}: max.message.bytes is too small for a delivery state of group {}",
                        context.partition(),
                        LogSafe.safe(calls.get(0).key().group()));
                done.accept(StateReply.failed(calls, ErrorCode.MESSAGE_TOO_LARGE));
            }
        };
        if (changes.isEmpty()) {
            context.journal().awaitReplicated(onReplicated);
        } else {
            List<GroupRecord> records = new ArrayList<>(changes.size());
            changes.forEach((key, stored) -> records.add(new ShareStateRecord(key, stored)));
            context.journal().append(records, onReplicated);
        }
    }

    private void applyInHalves(List<StateCall> calls, Consumer<List<StateReply>> done) {
        int half = calls.size() / 2;
        Gather.<List<StateCall>, List<StateReply>>each(
                context.loop(),
                List.of(calls.subList(0, half), calls.subList(half, calls.size())),
                this::apply,
                both -> done.accept(both.stream().flatMap(List::stream).toList()));
    }

    /**
     * A repeated or superseded call stores the present state again. Waiting for the first record would not do: the
     * replicas that have it may be fewer than {@code min.insync.replicas}.
     */
    private StateReply decide(StateCall call, Map<SharePartitionKey, StoredShareState> changes) {
        if (context.stored().shareGroup(call.key().group()) == null) {
            return StateReply.failed(ErrorCode.GROUP_ID_NOT_FOUND);
        }
        StoredShareState before =
                changes.getOrDefault(call.key(), context.stored().shareStates().get(call.key()));
        ShareState written = call.state();
        return written == null ? read(call, before, changes) : write(call, written, before, changes);
    }

    private StateReply read(
            StateCall call, @Nullable StoredShareState known, Map<SharePartitionKey, StoredShareState> changes) {
        StoredShareState before = known;
        if (before == null) {
            TopicMetadata topic = image.get().topic(call.key().topicId());
            if (topic == null) {
                return StateReply.failed(ErrorCode.UNKNOWN_TOPIC_ID);
            }
            before = fresh(context, topic.name(), 0, ShareState.UNSET);
        }
        if (call.leaderEpoch() < before.leaderEpoch()) {
            return StateReply.failed(ErrorCode.FENCED_LEADER_EPOCH);
        }
        // A copy of a read that was delayed must not fence its own leader, which would forget its locks.
        long behind = before.sequence() == 0 ? -1 : before.reader() - call.sequence();
        if (behind > 0 && behind <= LATE_READS) {
            return StateReply.failed(ErrorCode.FENCED_STATE_EPOCH);
        }
        long sequence = behind == 0 ? before.sequence() : StateCall.afterRead(before.sequence());
        changes.put(
                call.key(),
                new StoredShareState(
                        before.topic(),
                        context.clock().wallMs(),
                        call.leaderEpoch(),
                        call.sequence(),
                        sequence,
                        before.state()));
        return new StateReply(ErrorCode.NONE, new Loaded(before.state(), sequence));
    }

    private StateReply write(
            StateCall call,
            ShareState written,
            @Nullable StoredShareState before,
            Map<SharePartitionKey, StoredShareState> changes) {
        if (before == null || !call.sharesReadWith(before.state(), before.sequence())) {
            return StateReply.failed(
                    before != null && call.leaderEpoch() < before.leaderEpoch()
                            ? ErrorCode.FENCED_LEADER_EPOCH
                            : ErrorCode.FENCED_STATE_EPOCH);
        }
        changes.put(
                call.key(),
                new StoredShareState(
                        before.topic(),
                        context.clock().wallMs(),
                        Math.max(before.leaderEpoch(), call.leaderEpoch()),
                        before.reader(),
                        Math.max(before.sequence(), call.sequence()),
                        call.sequence() > before.sequence() ? written : before.state()));
        return StateReply.WRITTEN;
    }

    /** A state that no leader has read. Its epoch is random, because no counter outlives the deletion of a group. */
    static StoredShareState fresh(ShardContext context, String topic, int leaderEpoch, long startOffset) {
        long nowMs = context.clock().wallMs();
        long stateEpoch = (context.random().nextLong() + nowMs) & Long.MAX_VALUE;
        return new StoredShareState(
                topic, nowMs, leaderEpoch, 0, 0, new ShareState(stateEpoch, startOffset, List.of()));
    }

    /**
     * The tombstones of the states of deleted topics. That a topic is missing proves no deletion: the metadata may be an
     * old backup. So without a time of deletion a state stays for {@code offsets.retention.minutes} after its last change.
     *
     * @param deletedAtMs the wall time of each topic's last deletion
     */
    List<GroupRecord> orphans(Map<String, Long> deletedAtMs) {
        MetadataImage now = image.get();
        long expiredMs = context.clock().wallMs() - context.config().offsetRetentionMs();
        List<GroupRecord> records = new ArrayList<>();
        context.stored().shareStates().forEach((key, stored) -> {
            if (now.isComplete()
                    && now.topic(key.topicId()) == null
                    && stored.storedAtMs()
                            <= Math.max(expiredMs, deletedAtMs.getOrDefault(stored.topic(), expiredMs))) {
                records.add(new ShareStateRecord(key, null));
            }
        });
        return records;
    }
}
