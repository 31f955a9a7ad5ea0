package io.moldau.cli.top;

import io.moldau.admin.Admin;
import io.moldau.admin.ClusterDescription;
import io.moldau.admin.Futures;
import io.moldau.admin.GroupListing;
import io.moldau.admin.PartialResult;
import io.moldau.admin.ShareOffset;
import io.moldau.protocol.api.TopicPartition;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The offsets of a cluster at one time: two of them give the rates.
 *
 * @param at when the ends were requested
 * @param ends of the logs that have a leader
 * @param committed offsets by group; of a share group, those that leave its lag
 * @param missing an error message for each broker that did not answer
 */
record Sample(
        Instant at,
        ClusterDescription cluster,
        Map<TopicPartition, Long> ends,
        List<GroupListing> groups,
        Map<String, Map<TopicPartition, Long>> committed,
        SortedMap<Integer, String> missing) {

    static Sample take(Admin admin, InstantSource clock) {
        ClusterDescription cluster = Futures.await(admin.cluster());
        List<TopicPartition> partitions = cluster.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> new TopicPartition(topic.name(), partition.partition())))
                .toList();
        Instant at = clock.instant();
        CompletableFuture<PartialResult<Map<TopicPartition, Long>>> ends =
                admin.logs().ends(partitions);
        PartialResult<List<GroupListing>> groups = Futures.await(admin.groups().list());
        Map<String, CompletableFuture<Map<TopicPartition, Long>>> requests = new TreeMap<>();
        groups.found()
                .forEach(group -> requests.put(
                        group.group(),
                        group.isShare()
                                ? admin.groups().shares().offsets(group.group()).thenCombine(ends, Sample::positions)
                                : admin.groups().committed(group.group())));
        Map<String, Map<TopicPartition, Long>> committed = new TreeMap<>();
        requests.forEach((group, request) -> committed.put(group, Futures.await(request)));
        PartialResult<Map<TopicPartition, Long>> known = Futures.await(ends);
        SortedMap<Integer, String> missing = new TreeMap<>(groups.missing());
        missing.putAll(known.missing());
        return new Sample(at, cluster, known.found(), groups.found(), committed, missing);
    }

    private static Map<TopicPartition, Long> positions(
            Map<TopicPartition, ShareOffset> offsets, PartialResult<Map<TopicPartition, Long>> ends) {
        Map<TopicPartition, Long> positions = new TreeMap<>();
        offsets.forEach((partition, offset) -> {
            Long end = ends.found().get(partition);
            Long lag = offset.lag();
            positions.put(partition, end == null || lag == null ? offset.startOffset() : end - lag);
        });
        return positions;
    }

    /** The records that a group has not read yet; a partition without a leader does not count. */
    long lag(String group) {
        return committed.getOrDefault(group, Map.of()).entrySet().stream()
                .mapToLong(offset -> Math.max(0, ends.getOrDefault(offset.getKey(), 0L) - offset.getValue()))
                .sum();
    }
}
