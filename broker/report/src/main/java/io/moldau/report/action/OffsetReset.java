package io.moldau.report.action;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.GroupDescription;
import io.moldau.admin.GroupListing;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.GroupFinder;
import io.moldau.report.GroupReport;
import io.moldau.report.Listing;
import io.moldau.report.PartitionChoice;
import io.moldau.report.RefusalException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * New committed offsets, or start offsets, for a group without members.
 *
 * @param isNewGroup whether the group does not exist yet
 * @param offsets by partition
 * @param isShare whether it is, or is to be, a share group
 */
public record OffsetReset(String group, boolean isNewGroup, List<NewOffset> offsets, boolean isShare) {

    /**
     * The new offset of one partition.
     *
     * @param asked the offset that the user asked for, which may be outside the log
     */
    public record NewOffset(ResetRange log, long asked) {

        /** The nearest offset in the log. */
        public long offset() {
            return log.clamp(asked);
        }
    }

    /**
     * Looks up the offsets, and changes nothing.
     *
     * @param topics as {@link PartitionChoice} reads them; empty for all partitions with committed offsets
     * @throws RefusalException if the group has members, or there is nothing to reset
     */
    public static OffsetReset plan(Admin admin, String name, List<String> topics, ResetTarget target) {
        GroupDescription group = Futures.await(admin.groups().describe(name));
        return plan(admin, group, topics, target, group.listing().isShare());
    }

    /**
     * Like {@link #plan}, but a group that does not exist becomes a share group.
     *
     * @throws RefusalException also if the group has another type
     */
    public static OffsetReset planShare(Admin admin, String name, List<String> topics, ResetTarget target) {
        GroupDescription group = Futures.await(admin.groups().describe(name));
        if (!group.isDead() && !group.listing().isShare()) {
            throw new RefusalException("group " + name + " has the type " + GroupReport.type(group.listing())
                    + ": choose another name for a share group");
        }
        return plan(admin, group, topics, target, true);
    }

    private static OffsetReset plan(
            Admin admin, GroupDescription group, List<String> topics, ResetTarget target, boolean isShare) {
        String name = group.listing().group();
        if (!group.members().isEmpty()) {
            throw GroupFinder.notEmpty(group);
        }
        if (group.isDead() && topics.isEmpty()) {
            throw GroupFinder.missing(admin, name);
        }
        List<ResetRange> logs = logs(admin, group.listing(), topics);
        Map<TopicPartition, Long> asked = target.offsets(logs, admin.logs());
        return new OffsetReset(
                name,
                group.isDead(),
                logs.stream()
                        .map(log -> new NewOffset(log, asked.getOrDefault(log.partition(), log.end())))
                        .toList(),
                isShare);
    }

    private static List<ResetRange> logs(Admin admin, GroupListing group, List<String> topics) {
        Map<TopicPartition, Long> committed = Futures.await(admin.groups().offsets(group));
        Collection<TopicPartition> partitions = new TreeSet<>(committed.keySet());
        if (!topics.isEmpty()) {
            partitions.clear();
            topics.forEach(
                    topic -> partitions.addAll(PartitionChoice.parse(topic).find(admin)));
        }
        if (partitions.isEmpty()) {
            throw new RefusalException("group " + group.group() + " has no " + (group.isShare() ? "start" : "committed")
                    + " offsets: choose the partitions with --topic");
        }
        Map<TopicPartition, Long> starts =
                Futures.await(admin.logs().starts(partitions)).all();
        Map<TopicPartition, Long> ends =
                Futures.await(admin.logs().ends(partitions)).all();
        return partitions.stream()
                .map(partition -> {
                    Long start = starts.get(partition);
                    Long end = ends.get(partition);
                    if (start == null || end == null) {
                        throw new RefusalException(partition + " does not exist or has no leader: choose other "
                                + "partitions with --topic");
                    }
                    return new ResetRange(partition, committed.get(partition), start, end);
                })
                .toList();
    }

    /** One row for each partition. */
    public Listing listing() {
        Listing listing = new Listing("topic", "partition", "committed", "asked", "new_offset");
        for (NewOffset each : offsets) {
            TopicPartition partition = each.log().partition();
            listing.row(partition.topic(), partition.partition(), each.log().committed(), each.asked(), each.offset());
        }
        return listing;
    }

    /** A line for each partition that cannot have the offset that was asked for. */
    public List<String> warnings() {
        return offsets.stream()
                .filter(each -> each.offset() != each.asked())
                .map(each -> each.log().partition() + ": " + each.asked() + " is outside the log, which goes from "
                        + each.log().start() + " to " + each.log().end())
                .toList();
    }

    /** What the reset means for records that a share group has had; empty for other groups. */
    public List<String> consequences() {
        return isShare && !isNewGroup
                ? List.of("A share group gets every record from its new offset on, also those that it has accepted.")
                : List.of();
    }

    /** Commits the offsets. */
    public void commit(Admin admin) {
        Map<TopicPartition, Long> chosen = new TreeMap<>();
        offsets.forEach(each -> chosen.put(each.log().partition(), each.offset()));
        try {
            Futures.await(
                    isShare
                            ? admin.groups().shares().alterOffsets(group, chosen)
                            : admin.groups().commit(group, chosen));
        } catch (ApiException e) {
            // A consumer has joined in the meantime.
            if (e.error() == ErrorCode.UNKNOWN_MEMBER_ID || e.error() == ErrorCode.NON_EMPTY_GROUP) {
                throw GroupFinder.notEmpty(GroupFinder.find(admin, group));
            }
            throw e;
        }
    }
}
