package io.moldau.report;

import io.moldau.admin.Futures;
import io.moldau.admin.LogAdmin;
import io.moldau.admin.PartialResult;
import io.moldau.protocol.api.TopicPartition;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/**
 * The start and end offsets of logs. A partition without a leader, or whose leader does not answer, is in neither map.
 *
 * @param starts offset of the oldest record
 * @param ends offset that the next record will have
 */
public record LogRange(Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {

    /** Asks the leaders of these partitions. */
    public static PartialResult<LogRange> of(LogAdmin logs, Collection<TopicPartition> partitions) {
        var ends = logs.ends(partitions);
        var starts = logs.starts(partitions);
        return Futures.await(starts).with(Futures.await(ends), LogRange::new);
    }

    /** One row for each partition. */
    public Listing list() {
        Listing listing = new Listing("topic", "partition", "start", "end");
        new TreeMap<>(ends)
                .forEach((partition, end) ->
                        listing.row(partition.topic(), partition.partition(), starts.get(partition), end));
        return listing;
    }
}
