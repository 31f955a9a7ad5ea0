package io.moldau.report;

import io.moldau.admin.TopicDescription;
import io.moldau.protocol.relations.PartitionRow;
import java.util.List;
import java.util.Map;

/**
 * The number of partitions, and how many of them need attention.
 *
 * @param underReplicated with a replica that is not in sync
 * @param offline without a leader
 * @param belowMinInSync refusing writes with acks=all
 */
public record PartitionHealth(long partitions, long underReplicated, long offline, long belowMinInSync) {

    /**
     * Counts the partitions of these topics.
     *
     * @param minInSync by topic; 1 for a topic that is missing
     */
    public static PartitionHealth of(List<TopicDescription> topics, Map<String, Integer> minInSync) {
        List<PartitionRow> rows = topics.stream()
                .flatMap(topic ->
                        TopicReport.rows(topic, minInSync.getOrDefault(topic.name(), TopicReport.DEFAULT_MIN_IN_SYNC)))
                .toList();
        return new PartitionHealth(
                rows.size(),
                rows.stream().filter(PartitionRow::isUnderReplicated).count(),
                rows.stream().filter(PartitionRow::isOffline).count(),
                rows.stream().filter(PartitionRow::isUnderMinIsr).count());
    }
}
