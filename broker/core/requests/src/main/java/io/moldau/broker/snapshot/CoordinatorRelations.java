package io.moldau.broker.snapshot;

import static java.util.Objects.requireNonNull;

import io.moldau.broker.coordinator.ActiveCoordinator;
import io.moldau.broker.coordinator.Coordinators;
import io.moldau.broker.coordinator.group.AwaitedMember;
import io.moldau.broker.coordinator.group.GroupOffset;
import io.moldau.broker.coordinator.group.GroupShard;
import io.moldau.broker.coordinator.group.GroupStatus;
import io.moldau.broker.coordinator.group.record.StoredGroups;
import io.moldau.broker.coordinator.txn.TransactionCoordinator;
import io.moldau.broker.coordinator.txn.TransactionCoordinator.Listed;
import io.moldau.broker.metadata.FinalizedFeatures;
import io.moldau.broker.snapshot.Source.Scope;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.MemberStatus;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ConsumerAssignment;
import io.moldau.protocol.message.DescribeGroupsResponse.DescribedGroup;
import io.moldau.protocol.message.DescribedMembers;
import io.moldau.protocol.relations.GroupRow;
import io.moldau.protocol.relations.MemberRow;
import io.moldau.protocol.relations.View;
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The relations over the groups and transactions that this broker coordinates. Any thread.
 *
 * @param loop the controller loop
 */
public record CoordinatorRelations(int brokerId, Loop loop, long heapBytes) {
    /** A partition of a member, in a generation or an epoch of its group. */
    public record AssignmentRow(MemberRow member, int generation, TopicPartition partition) {}

    private record SubscriptionRow(MemberRow member, String topic) {}

    public List<Source<?>> ofGroups(Coordinators<GroupShard> groups) {
        return List.of(
                described(groups, GroupRow.VIEW, group -> Stream.of(row(group))),
                described(groups, MemberRow.VIEW, CoordinatorRelations::membersOf),
                described(groups, assignments(), CoordinatorRelations::assignmentsOf),
                described(groups, targets(), CoordinatorRelations::targetsOf),
                described(groups, subscriptions(), CoordinatorRelations::subscriptionsOf),
                // The rules sample it, and need no second description of all groups for that.
                new Source<>(awaitedMembers(), Scope.EACH_BROKER, () -> collect(groups, GroupShard::awaitedMembers)),
                new Source<>(offsets(), Scope.EACH_BROKER, () -> collect(groups, GroupShard::allOffsets)));
    }

    public List<Source<?>> ofTransactions(Coordinators<TransactionCoordinator> transactions) {
        return List.of(Source.derived(
                TransactionRow.VIEW,
                Scope.EACH_BROKER,
                () -> collect(transactions, coordinator -> coordinator.list(any -> true)),
                all -> all.stream().map(this::transaction)));
    }

    /** A relation whose rows follow from the description of each group, on a background thread. */
    public <T> Source<T> described(
            Coordinators<GroupShard> groups, View<T> view, Function<GroupStatus, Stream<T>> rows) {
        return Source.derived(
                view,
                Scope.EACH_BROKER,
                () -> collect(groups, GroupShard::describeAll),
                all -> all.stream().flatMap(rows));
    }

    /** Asks each coordinator on its loop. Fails while one is loading, or if the rows are too many for the heap. */
    public <C extends ActiveCoordinator, T> CompletableFuture<List<T>> collect(
            Coordinators<C> coordinators, Function<C, List<T>> description) {
        CompletableFuture<List<T>> all = new CompletableFuture<>();
        CaptureLimit limit = new CaptureLimit(heapBytes);
        coordinators.<List<T>>queryAll(
                loop,
                (coordinator, done) -> done.accept(limit.describe(coordinator, description)),
                (results, anyLoading) -> {
                    if (anyLoading) {
                        all.completeExceptionally(new ApiException(
                                ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "it is still loading " + coordinators.topic()));
                    } else {
                        all.complete(results.stream().flatMap(List::stream).toList());
                    }
                });
        return all.thenApply(limit::requireComplete);
    }

    private GroupRow row(GroupStatus status) {
        DescribedGroup group = status.description();
        var consumer = status.consumer();
        var share = status.share();
        if (share != null) {
            return new GroupRow(
                    share.groupId(),
                    brokerId,
                    share.groupState(),
                    StoredGroups.SHARE,
                    share.assignorName(),
                    share.groupEpoch(),
                    share.members().size(),
                    share.assignmentEpoch());
        }
        return new GroupRow(
                group.groupId(),
                brokerId,
                group.groupState(),
                group.protocolType(),
                group.protocolData().isEmpty() ? null : group.protocolData(),
                status.generation(),
                consumer == null ? group.members().size() : consumer.members().size(),
                consumer == null ? null : Integer.valueOf(consumer.assignmentEpoch()));
    }

    private static Stream<MemberRow> membersOf(GroupStatus status) {
        DescribedGroup group = status.description();
        var consumer = status.consumer();
        if (consumer != null) {
            return consumer.members().stream()
                    .map(member -> new MemberRow(
                            group.groupId(),
                            member.memberId(),
                            member.instanceId(),
                            member.clientId(),
                            member.clientHost(),
                            DescribedMembers.partitions(member.assignment()),
                            DescribedMembers.status(member, consumer.assignmentEpoch())));
        }
        var share = status.share();
        if (share != null) {
            return share.members().stream().map(member -> {
                MemberStatus known = DescribedMembers.status(member, share.assignmentEpoch());
                return new MemberRow(
                        share.groupId(),
                        member.memberId(),
                        null,
                        member.clientId(),
                        member.clientHost(),
                        known.target(),
                        known,
                        true);
            });
        }
        boolean isOfConsumers = group.protocolType().equals(ConsumerAssignment.PROTOCOL_TYPE);
        return group.members().stream()
                .map(member -> new MemberRow(
                        group.groupId(),
                        member.memberId(),
                        member.groupInstanceId(),
                        member.clientId(),
                        member.clientHost(),
                        isOfConsumers ? ConsumerAssignment.read(member.memberAssignment()) : List.of(),
                        null));
    }

    private static Stream<AssignmentRow> assignmentsOf(GroupStatus status) {
        return status.share() == null ? partitionsOf(status) : Stream.empty();
    }

    /** What the members of a group of any type have been assigned. */
    public static Stream<AssignmentRow> partitionsOf(GroupStatus status) {
        return membersOf(status)
                .flatMap(member -> member.assignment().stream()
                        .map(partition -> new AssignmentRow(member, status.generation(), partition)));
    }

    private View<AssignmentRow> assignments() {
        return View.<AssignmentRow>named(
                        "assignments",
                        "A partition that a member owns or still revokes; of a classic group only while it is stable, and never of a share group")
                .integer("broker", "The coordinator of the group", row -> brokerId)
                .text("group_id", "The name of the group", row -> row.member().group())
                .integer("generation", "The generation or the epoch of the group", AssignmentRow::generation)
                .text("member_id", "The id of the member", row -> row.member().memberId())
                .partition(AssignmentRow::partition);
    }

    private static Stream<AssignmentRow> targetsOf(GroupStatus status) {
        var consumer = status.consumer();
        return consumer == null
                ? Stream.empty()
                : membersOf(status)
                        .flatMap(member -> requireNonNull(member.status()).target().stream()
                                .map(partition -> new AssignmentRow(member, consumer.assignmentEpoch(), partition)));
    }

    private static View<AssignmentRow> targets() {
        return View.<AssignmentRow>named(
                        "targets", "A partition that a member of a group of the type consumer is to own")
                .text("group_id", "The name of the group", row -> row.member().group())
                .integer("target_epoch", "The epoch of the target", AssignmentRow::generation)
                .text("member_id", "The id of the member", row -> row.member().memberId())
                .partition(AssignmentRow::partition);
    }

    private static Stream<SubscriptionRow> subscriptionsOf(GroupStatus status) {
        return status.consumer() == null && status.share() == null
                ? Stream.empty()
                : membersOf(status)
                        .flatMap(member -> requireNonNull(member.status()).topics().stream()
                                .map(topic -> new SubscriptionRow(member, topic)));
    }

    /** Not a column of the members, because rows are hidden by their topic from those who may not describe it. */
    private static View<SubscriptionRow> subscriptions() {
        return View.<SubscriptionRow>named(
                        "subscriptions",
                        "A topic that a member of a group of the type consumer or share subscribes to by name")
                .text("group_id", "The name of the group", row -> row.member().group())
                .text("member_id", "The id of the member", row -> row.member().memberId())
                .text("topic", "The name of the topic, which need not exist", SubscriptionRow::topic);
    }

    private static View<AwaitedMember> awaitedMembers() {
        return View.<AwaitedMember>named(
                        "awaited_members",
                        "A member of a group of the type consumer that has to release partitions, or to join or sync again")
                .text("group_id", "The name of the group", AwaitedMember::group)
                .text("member_id", "The id of the member", AwaitedMember::member)
                .integer(
                        "left_ms",
                        "What is left of its rebalance timeout, after which it is removed",
                        AwaitedMember::leftMs);
    }

    private static View<GroupOffset> offsets() {
        return View.<GroupOffset>named("offsets", "The offset that a group has committed for a partition")
                .text("group_id", "The name of the group", GroupOffset::group)
                .partition(GroupOffset::partition)
                .integer(
                        "committed_offset",
                        "The offset of the next record to consume",
                        row -> row.committed().offset())
                .timestamp(
                        "committed_at",
                        "When the group committed it",
                        row -> row.committed().commitTimestampMs());
    }

    private TransactionRow transaction(Listed listed) {
        var latest = listed.metadata();
        return new TransactionRow(
                listed.id(),
                brokerId,
                latest.state().shownAs(),
                latest.producer().id(),
                (int) latest.producer().epoch(),
                latest.partitions().size(),
                latest.timeoutMs(),
                latest.startMs(),
                latest.updateMs(),
                latest.hasOwnEpoch() ? FinalizedFeatures.EPOCH_PER_TRANSACTION : 0);
    }
}
