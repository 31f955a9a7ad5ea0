package io.moldau.report;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.GroupListing;
import io.moldau.admin.PartialResult;
import io.moldau.protocol.api.TopicPartition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The lag of a group in the partitions in which it has committed offsets, or start offsets if it is a share group.
 *
 * @param hidden whether ACLs hide its offsets; it then has no partitions
 */
public record GroupLag(GroupListing group, List<PartitionLag> partitions, boolean hidden) {

    /** The maximum number of concurrent lookups. */
    private static final int MAX_CONCURRENT_LOOKUPS = 100;

    /** Asks for the lag of several groups, as of {@code now}; cheaper than one lookup per group. */
    public static PartialResult<List<GroupLag>> of(Admin admin, PartialResult<List<GroupListing>> groups, Instant now) {
        return of(admin, groups, Futures.await(admin.groups().committedBy(groups.found())), now);
    }

    /** Asks for the groups that have committed offsets in a topic, each with its lag in that topic alone. */
    public static PartialResult<List<GroupLag>> inTopic(Admin admin, String topic, Instant now) {
        PartialResult<List<GroupListing>> groups = Futures.await(admin.groups().list());
        Map<String, Map<TopicPartition, Long>> inTopic = new HashMap<>();
        Futures.await(admin.groups().committedBy(groups.found()))
                .forEach((group, offsets) -> offsets.forEach((partition, offset) -> {
                    if (partition.topic().equals(topic)) {
                        inTopic.computeIfAbsent(group, any -> new TreeMap<>()).put(partition, offset);
                    }
                }));
        return of(
                admin,
                groups.map(all -> all.stream()
                        .filter(each -> inTopic.containsKey(each.group()))
                        .toList()),
                inTopic,
                now);
    }

    private static PartialResult<List<GroupLag>> of(
            Admin admin,
            PartialResult<List<GroupListing>> groups,
            Map<String, Map<TopicPartition, Long>> byGroup,
            Instant now) {
        Set<TopicPartition> partitions = new TreeSet<>();
        byGroup.values().forEach(offsets -> partitions.addAll(offsets.keySet()));
        // One lookup for all groups: a leader that hangs causes only one wait.
        return groups.with(LogRange.of(admin.logs(), partitions), (listings, range) -> {
            List<List<PartitionLag>> lags = forEach(
                    listings, group -> lags(admin, group, byGroup.getOrDefault(group.group(), Map.of()), range, now));
            List<GroupLag> joined = new ArrayList<>(listings.size());
            for (int i = 0; i < listings.size(); i++) {
                GroupListing group = listings.get(i);
                joined.add(new GroupLag(group, lags.get(i), !byGroup.containsKey(group.group())));
            }
            return joined;
        });
    }

    private static CompletableFuture<List<PartitionLag>> lags(
            Admin admin, GroupListing group, Map<TopicPartition, Long> offsets, LogRange range, Instant now) {
        return group.isShare() && !offsets.isEmpty()
                ? admin.groups()
                        .shares()
                        .offsets(group.group())
                        .thenCompose(
                                shares -> PartitionLag.ofShares(admin.logs(), range, offsets.keySet(), shares, now))
                : PartitionLag.of(admin.logs(), range, offsets.keySet(), offsets, now);
    }

    private static <T, R> List<R> forEach(List<T> all, Function<T, CompletableFuture<R>> request) {
        List<R> results = new ArrayList<>(all.size());
        for (int from = 0; from < all.size(); from += MAX_CONCURRENT_LOOKUPS) {
            all.subList(from, Math.min(all.size(), from + MAX_CONCURRENT_LOOKUPS)).stream()
                    .map(request)
                    .toList()
                    .forEach(sent -> results.add(Futures.await(sent)));
        }
        return results;
    }

    /** One row for each group: the sum of its lag, and the age of the oldest record that it has not consumed. */
    public static Listing list(List<GroupLag> lags) {
        Listing listing = new Listing("group", "state", "partitions", "lag", "lag_seconds", "type");
        for (GroupLag lag : lags) {
            listing.row(
                    lag.group().group(),
                    lag.group().state(),
                    lag.hidden() ? null : lag.partitions().size(),
                    lag.hidden() ? null : PartitionLag.sum(lag.partitions()),
                    PartitionLag.maxSeconds(lag.partitions()).orElse(null),
                    GroupReport.type(lag.group()));
        }
        return listing;
    }
}
