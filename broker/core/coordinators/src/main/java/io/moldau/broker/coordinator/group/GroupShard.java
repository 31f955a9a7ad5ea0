package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.ActiveCoordinator;
import io.moldau.broker.coordinator.TransactionalProducer;
import io.moldau.broker.coordinator.group.classic.ClassicGroups;
import io.moldau.broker.coordinator.group.common.GroupErrors;
import io.moldau.broker.coordinator.group.common.GroupIds;
import io.moldau.broker.coordinator.group.common.GroupKind;
import io.moldau.broker.coordinator.group.common.Groups;
import io.moldau.broker.coordinator.group.common.ShardContext;
import io.moldau.broker.coordinator.group.consumer.ClassicMembers;
import io.moldau.broker.coordinator.group.consumer.ConsumerGroups;
import io.moldau.broker.coordinator.group.consumer.ConsumerPorts;
import io.moldau.broker.coordinator.group.record.StoredGroups;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.DescribeGroupsResponse.DescribedGroup;
import io.moldau.protocol.message.ListGroupsResponse.ListedGroup;
import io.moldau.protocol.message.OffsetCommitRequest;
import io.moldau.protocol.message.OffsetCommitResponse;
import io.moldau.protocol.message.OffsetDeleteRequest;
import io.moldau.protocol.message.OffsetDeleteResponse;
import io.moldau.protocol.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import io.moldau.protocol.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The group coordinator of one partition of {@code __consumer_offsets}, while this broker leads it. Every method runs
 * on the partition's loop and passes on its response once, now or later, on that loop. The caller has checked that the
 * groups belong to this partition, that the client is authorized, and that topics exist.
 *
 * <p>The coordinator answers a write, and exposes stored state, only when every in-sync replica has the records.
 */
public final class GroupShard implements ActiveCoordinator {

    private final ShardContext context;
    private final Groups groups = new Groups();
    private final GroupKinds kinds;
    private final GroupOffsets offsets;
    private final GroupDeletions deletions;
    private final GroupViews views;
    private final ExpirySweep sweep;

    GroupShard(ShardContext context, ConsumerPorts ports, List<GroupKind.Factory> registered) {
        this.context = context;
        // These two come as a pair, because a group converts between them.
        ClassicGroups classic = new ClassicGroups(context, groups);
        List<GroupKind> all = new ArrayList<>(List.of(classic, new ConsumerGroups(context, ports, groups, classic)));
        registered.forEach(factory -> all.add(factory.create(context, groups)));
        this.kinds = new GroupKinds(context.stored(), all);
        OffsetExpiry expiry = new OffsetExpiry(context, groups, kinds);
        this.deletions = new GroupDeletions(context, groups, kinds, expiry);
        this.views = new GroupViews(context, groups, kinds);
        this.sweep = new ExpirySweep(context, groups, kinds, expiry);
        this.offsets = new GroupOffsets(context, groups, kinds, sweep::deletedAtMs);
    }

    /** Loads the groups that have members, and starts to expire offsets. */
    void begin() {
        kinds.all().forEach(GroupKind::restore);
        sweep.start();
    }

    /** The state of the log, for checks that compare it with a replay. */
    StoredGroups stored() {
        return context.stored();
    }

    /** Handles the requests of classic members, in groups of either type. */
    public ClassicMembers classic() {
        return consumer().classicMembers();
    }

    /** Handles the requests of the consumer protocol (KIP-848). */
    public ConsumerGroups consumer() {
        return kind(ConsumerGroups.class);
    }

    /**
     * The kind of this class, for its handlers.
     *
     * @throws IllegalStateException unless it was {@linkplain GroupCoordinatorKind#register registered}
     */
    public <K extends GroupKind> K kind(Class<K> type) {
        for (GroupKind kind : kinds.all()) {
            if (type.isInstance(kind)) {
                return type.cast(kind);
            }
        }
        throw new IllegalStateException(type.getSimpleName() + " is not registered");
    }

    /** Brings the groups in line with the levels of the features, which have changed. */
    public void tidy() {
        context.loop().assertOnLoop();
        kinds.all().forEach(GroupKind::tidy);
    }

    /** Handles OffsetCommit, with or without a member. */
    public void commitOffsets(OffsetCommitRequest request, int version, Consumer<OffsetCommitResponse> reply) {
        context.loop().assertOnLoop();
        offsets.commit(request, version, null, reply);
    }

    /**
     * Commits offsets in a producer's transaction; they take effect when the transaction commits (KIP-98).
     *
     * @param version of TxnOffsetCommit, which decides the errors that the producer knows
     */
    public void commitOffsets(
            OffsetCommitRequest request,
            int version,
            TransactionalProducer producer,
            Consumer<OffsetCommitResponse> reply) {
        context.loop().assertOnLoop();
        offsets.commit(request, version, producer, reply);
    }

    /**
     * Handles OffsetFetch of one group. An unknown group or partition has offset −1 and no error.
     *
     * @param requireStable whether to answer UNSTABLE_OFFSET_COMMIT for offsets that an open transaction may change
     *     (KIP-447)
     */
    public void fetchOffsets(
            OffsetFetchRequestGroup request, boolean requireStable, Consumer<OffsetFetchResponseGroup> reply) {
        context.loop().assertOnLoop();
        offsets.fetch(request, requireStable, reply);
    }

    /** Handles OffsetDelete, which spares the topics that members consume. */
    public void deleteOffsets(OffsetDeleteRequest request, Consumer<OffsetDeleteResponse> reply) {
        context.loop().assertOnLoop();
        if (GroupIds.mayHaveMembers(request.groupId())) {
            deletions.deleteOffsets(request, reply);
        } else {
            reply.accept(OffsetDeleteResponse.builder()
                    .errorCode(ErrorCode.INVALID_GROUP_ID.code())
                    .build());
        }
    }

    /** Deletes a group without members: NONE, NON_EMPTY_GROUP, GROUP_ID_NOT_FOUND, or the journal's error. */
    public void deleteGroup(String groupId, Consumer<ErrorCode> reply) {
        context.loop().assertOnLoop();
        deletions.deleteGroup(groupId, reply);
    }

    /** Describes a group, without the authorized operations. A group that is unknown or not classic is Dead. */
    public void describe(String groupId, Consumer<DescribedGroup> reply) {
        context.loop().assertOnLoop();
        DescribedGroup described = views.describeClassic(groupId);
        context.journal().awaitReplicated(error -> {
            ErrorCode clientError = GroupErrors.ofReading(error);
            reply.accept(
                    clientError == ErrorCode.NONE
                            ? described
                            : DescribedGroup.builder()
                                    .groupId(groupId)
                                    .errorCode(clientError.code())
                                    .build());
        });
    }

    /**
     * Lists the groups of this partition. The list may contain records that are not replicated yet.
     *
     * @param states filters by Kafka's names of states, ignoring case; empty for all
     * @param types filters by type, likewise
     */
    public List<ListedGroup> list(List<String> states, List<String> types) {
        context.loop().assertOnLoop();
        return views.list(states, types);
    }

    /** Describes every group of this partition. */
    public List<GroupStatus> describeAll() {
        context.loop().assertOnLoop();
        return views.describeAll();
    }

    /** The members of this partition's groups whose rebalance timeout runs. */
    public List<AwaitedMember> awaitedMembers() {
        context.loop().assertOnLoop();
        return views.awaitedMembers();
    }

    /** The committed offsets of every group of this partition. */
    public List<GroupOffset> allOffsets() {
        context.loop().assertOnLoop();
        return views.offsets();
    }

    /** Counts the groups of this partition. */
    public GroupCounts count() {
        context.loop().assertOnLoop();
        return views.count();
    }

    /** Deletes the offsets of deleted topics, in small steps. */
    public void topicsDeleted(Collection<String> topics) {
        context.loop().assertOnLoop();
        sweep.deleteOffsetsOf(topics);
    }

    /**
     * Deletes the offsets of topics whose deletion this coordinator may have missed, and spares those of their successors.
     *
     * @param deletedAtMs the wall time of each topic's last deletion
     */
    public void onDeletedTopics(Map<String, Long> deletedAtMs) {
        context.loop().assertOnLoop();
        sweep.onDeletedTopics(deletedAtMs);
    }

    @Override
    public void end() {
        context.loop().assertOnLoop();
        sweep.stop();
        kinds.all().forEach(GroupKind::stop);
        groups.end();
    }
}
