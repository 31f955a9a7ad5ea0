package io.moldau.broker.coordinator.group.share;

import io.moldau.broker.coordinator.group.common.GroupErrors;
import io.moldau.broker.coordinator.group.common.Groups;
import io.moldau.broker.coordinator.group.common.ShardContext;
import io.moldau.broker.coordinator.group.common.Tombstones;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.ShareStateRecord;
import io.moldau.broker.coordinator.group.record.StoredShareGroup;
import io.moldau.broker.coordinator.group.record.StoredShareState;
import io.moldau.broker.coordinator.sharestate.SharePartitionKey;
import io.moldau.broker.coordinator.sharestate.ShareState;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows, resets and deletes the delivery states of share groups for administrators. A leader that still has an old state
 * finds its next write fenced. Owned by the partition's loop; each method replies once, now or later, when every in-sync
 * replica has what the reply tells of.
 */
public final class ShareOffsets {
    private static final Logger LOG = LoggerFactory.getLogger(ShareOffsets.class);
    private static final StoredShareState UNREAD =
            new StoredShareState("", 0, 0, 0, 0, new ShareState(0, ShareState.UNSET, List.of()));

    private final ShardContext context;
    private final Groups groups;
    private final ShareGroups shareGroups;

    ShareOffsets(ShardContext context, Groups groups, ShareGroups shareGroups) {
        this.context = context;
        this.groups = groups;
        this.shareGroups = shareGroups;
    }

    /**
     * Where a group begins again in a partition that exists.
     *
     * @param startOffset {@link ShareState#UNSET} leaves that to {@code share.auto.offset.reset}
     */
    public record Reset(String topic, Uuid topicId, int partition, long startOffset) {}

    /** Replies with the states of a group, also of the assigned partitions that no member has fetched; none if it is unknown. */
    public void describe(String id, BiConsumer<SortedMap<SharePartitionKey, StoredShareState>, ErrorCode> reply) {
        context.loop().assertOnLoop();
        SortedMap<SharePartitionKey, StoredShareState> states =
                context.stored().shareStates().of(id);
        StoredShareGroup group = context.stored().shareGroup(id);
        if (group != null) {
            group.members().values().stream()
                    .flatMap(member -> member.assigned().stream())
                    .forEach(topic -> topic.partitions()
                            .forEach(partition ->
                                    states.putIfAbsent(new SharePartitionKey(id, topic.topicId(), partition), UNREAD)));
        }
        context.journal().awaitReplicated(error -> reply.accept(states, GroupErrors.ofReading(error)));
    }

    /**
     * Resets partitions of a group without members, and creates the group if there is none.
     *
     * @param reply receives null, or NON_EMPTY_GROUP, GROUP_ID_NOT_FOUND for a group of another type, or the journal's
     *     error, after which some partitions may be reset
     */
    public void reset(String id, List<Reset> resets, Consumer<@Nullable ApiException> reply) {
        context.loop().assertOnLoop();
        List<GroupRecord> records;
        try {
            records = new ArrayList<>(shareGroups.creation(id));
            requireEmpty(id);
        } catch (ApiException e) {
            reply.accept(e);
            return;
        }
        for (Reset reset : resets) {
            SharePartitionKey key = new SharePartitionKey(id, reset.topicId(), reset.partition());
            StoredShareState before = context.stored().shareStates().get(key);
            int leaderEpoch = before == null ? 0 : before.leaderEpoch();
            records.add(new ShareStateRecord(
                    key, ShareStates.fresh(context, reset.topic(), leaderEpoch, reset.startOffset())));
        }
        LOG.info("{}: resets {} partitions of share group {}", context.partition(), resets.size(), LogSafe.safe(id));
        store(records, reply);
    }

    /**
     * Deletes what a share group without members knows of topics.
     *
     * @param reply receives the topics that had a state, and null or an error as for {@link #reset}
     */
    public void delete(String id, Set<Uuid> topics, BiConsumer<Set<Uuid>, @Nullable ApiException> reply) {
        context.loop().assertOnLoop();
        try {
            if (context.stored().shareGroup(id) == null) {
                throw shareGroups.notFound(id);
            }
            requireEmpty(id);
        } catch (ApiException e) {
            reply.accept(Set.of(), e);
            return;
        }
        Set<Uuid> found = new HashSet<>();
        List<GroupRecord> records = new ArrayList<>();
        for (SharePartitionKey key : context.stored().shareStates().of(id).keySet()) {
            if (topics.contains(key.topicId())) {
                found.add(key.topicId());
                records.add(new ShareStateRecord(key, null));
            }
        }
        LOG.info("{}: deletes {} partitions of share group {}", context.partition(), records.size(), LogSafe.safe(id));
        store(records, error -> reply.accept(found, error));
    }

    private void requireEmpty(String id) {
        if (groups.findWithMembers(id) != null) {
            throw new ApiException(ErrorCode.NON_EMPTY_GROUP, "the share group has members: stop them first");
        }
    }

    private void store(List<GroupRecord> records, Consumer<@Nullable ApiException> reply) {
        Consumer<ErrorCode> done =
                error -> reply.accept(error == ErrorCode.NONE ? null : new ApiException(GroupErrors.ofStoring(error)));
        if (records.isEmpty()) {
            context.journal().awaitReplicated(done);
        } else {
            Tombstones.append(context.journal(), records, done);
        }
    }
}
