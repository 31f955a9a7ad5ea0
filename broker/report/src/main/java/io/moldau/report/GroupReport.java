package io.moldau.report;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.GroupDescription;
import io.moldau.admin.GroupDescription.Epochs;
import io.moldau.admin.GroupDescription.MemberDescription;
import io.moldau.admin.GroupListing;
import io.moldau.admin.PartialResult;
import io.moldau.admin.ShareOffset;
import io.moldau.protocol.api.MemberStatus;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.relations.MemberRow;
import java.time.Instant;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A group, its members, and its lag in each partition that it has committed or that a member reads.
 *
 * @param owners the member that each assigned partition belongs to; empty for a share group
 * @param queue null unless it is a share group
 */
public record GroupReport(
        GroupDescription group,
        PartialResult<List<PartitionLag>> lags,
        Map<TopicPartition, MemberDescription> owners,
        @Nullable QueueReport queue) {
    /** Asks for the lag of a group, as of {@code now}. */
    public static GroupReport of(Admin admin, GroupDescription group, Instant now) {
        if (group.listing().isShare()) {
            return ofShareGroup(admin, group, now);
        }
        return of(
                admin,
                group,
                (all, committed) -> LogRange.of(admin.logs(), all)
                        .map(range -> Futures.await(PartitionLag.of(admin.logs(), range, all, committed, now))));
    }

    private static GroupReport ofShareGroup(Admin admin, GroupDescription group, Instant now) {
        String name = group.listing().group();
        Map<TopicPartition, ShareOffset> offsets =
                Futures.await(admin.groups().shares().offsets(name));
        Set<TopicPartition> all = new TreeSet<>(offsets.keySet());
        group.members().forEach(member -> all.addAll(member.assignment()));
        var asked = admin.groups().shares().deliveries(name, all);
        PartialResult<List<PartitionLag>> lags = LogRange.of(admin.logs(), all)
                .map(range -> Futures.await(PartitionLag.ofShares(admin.logs(), range, all, offsets, now)));
        var deliveries = Futures.await(asked);
        return new GroupReport(
                group,
                lags.with(deliveries, (found, any) -> found),
                Map.of(),
                new QueueReport(group, deliveries.found()));
    }

    /** Asks for the lag of a consumer group in records alone, which needs no permission to read them. */
    public static GroupReport inRecords(Admin admin, GroupDescription group) {
        return of(
                admin,
                group,
                (all, committed) -> Futures.await(admin.logs().ends(all))
                        .map(ends -> all.stream()
                                .map(each -> PartitionLag.of(each, committed, ends))
                                .toList()));
    }

    private static GroupReport of(
            Admin admin,
            GroupDescription group,
            BiFunction<Set<TopicPartition>, Map<TopicPartition, Long>, PartialResult<List<PartitionLag>>> lags) {
        Map<TopicPartition, Long> committed =
                Futures.await(admin.groups().committed(group.listing().group()));
        Map<TopicPartition, MemberDescription> owners = new HashMap<>();
        for (MemberDescription member : group.members()) {
            member.assignment().forEach(partition -> owners.put(partition, member));
        }
        Set<TopicPartition> all = new TreeSet<>(committed.keySet());
        all.addAll(owners.keySet());
        return new GroupReport(group, lags.apply(all, committed), owners, null);
    }

    /** One row for each group. */
    public static Listing list(List<GroupListing> groups) {
        Listing listing = new Listing("group", "state", "protocol_type", "coordinator");
        groups.forEach(each -> listing.row(each.group(), each.state(), each.protocolType(), each.coordinator()));
        return listing;
    }

    /** One row for each group, which ends with its type. */
    public static Listing listWithTypes(List<GroupListing> groups) {
        return list(groups).with("type", groups, GroupReport::type);
    }

    /** The type of a group. A broker that names none has only classic groups. */
    public static String type(GroupListing group) {
        return group.type().isEmpty() ? GroupListing.CLASSIC : group.type();
    }

    /** One row for each member. */
    public Listing members() {
        List<MemberRow> rows = memberRows();
        return Listing.of(
                        MemberRow.VIEW,
                        rows.stream(),
                        "member_id as member",
                        "instance_id as instance",
                        "client_id as client",
                        "host")
                .with("partitions", rows, MemberRow::assignment);
    }

    /** One row for each member, with what only a group of the consumer protocol knows of it. */
    public Listing statuses() {
        return withStatuses(Listing.of(MemberRow.VIEW, memberRows().stream(), "member_id as member"));
    }

    private Listing withStatuses(Listing members) {
        List<MemberRow> rows = memberRows();
        return members.with("type", rows, MemberRow::type)
                .with("epoch", rows, MemberRow.ofStatus(MemberStatus::epoch))
                .with(
                        "progress",
                        rows,
                        MemberRow.ofStatus(status -> status.progress().toString()))
                .with("rack", rows, MemberRow.ofStatus(MemberStatus::rack))
                .with("topics", rows, MemberRow.ofStatus(MemberStatus::topics))
                .with("pattern", rows, MemberRow.ofStatus(MemberStatus::pattern))
                .with("target", rows, MemberRow.ofStatus(MemberStatus::target));
    }

    private List<MemberRow> memberRows() {
        return group.members().stream()
                .map(each -> new MemberRow(
                        group.listing().group(),
                        each.memberId(),
                        each.instanceId(),
                        each.clientId(),
                        each.host(),
                        each.assignment(),
                        each.status(),
                        group.listing().isShare()))
                .toList();
    }

    /** One row for each partition. */
    public Listing partitions() {
        return queue == null ? committedPartitions() : sharedPartitions(queue);
    }

    private Listing sharedPartitions(QueueReport of) {
        Listing partitions = new Listing("topic", "partition", "start_offset", "end", "lag", "lag_seconds", "locks");
        for (PartitionLag lag : lags.found()) {
            TopicPartition id = lag.partition();
            partitions.row(
                    id.topic(), id.partition(), lag.committed(), lag.end(), lag.lag(), lag.lagSeconds(), of.locks(id));
        }
        return partitions;
    }

    private Listing committedPartitions() {
        Listing partitions = new Listing("topic", "partition", "committed", "end", "lag", "lag_seconds", "member");
        for (PartitionLag lag : lags.found()) {
            TopicPartition partition = lag.partition();
            MemberDescription owner = owners.get(partition);
            partitions.row(
                    partition.topic(),
                    partition.partition(),
                    lag.committed(),
                    lag.end(),
                    lag.lag(),
                    lag.lagSeconds(),
                    owner == null ? null : owner.memberId());
        }
        return partitions;
    }

    /** Whether the group has a committed offset, or a start offset. */
    public boolean hasCommitted() {
        return lags.found().stream().anyMatch(lag -> lag.committed() != null);
    }

    /** The whole report as JSON values. */
    public Map<String, @Nullable Object> document() {
        Map<String, @Nullable Object> document = new LinkedHashMap<>();
        document.put("group", group.listing().group());
        document.put("state", group.listing().state());
        document.put("protocol_type", group.listing().protocolType());
        document.put("protocol", group.protocol());
        document.put("coordinator", group.listing().coordinator());
        document.put(
                "members",
                withStatuses(members())
                        .with("unreleased", memberRows(), MemberRow.ofStatus(MemberStatus::unreleased))
                        .maps());
        // Programs find the fields of other groups in a share group as well.
        List<Map<String, @Nullable Object>> partitions = committedPartitions().maps();
        if (queue != null) {
            Iterator<Map<String, @Nullable Object>> shared =
                    sharedPartitions(queue).maps().iterator();
            partitions.forEach(each -> each.putAll(shared.next()));
        }
        document.put("partitions", partitions);
        document.put("missing", ClusterReport.missing(lags).maps());
        Epochs epochs = group.epochs();
        document.put("type", type(group.listing()));
        document.put("epoch", epochs == null ? null : epochs.group());
        document.put("target_epoch", epochs == null ? null : epochs.target());
        document.put(
                "held_up_by",
                group.heldUpBy().stream().map(MemberDescription::memberId).toList());
        if (queue != null) {
            document.put("oldest", queue.oldest().maps());
        }
        return document;
    }
}
