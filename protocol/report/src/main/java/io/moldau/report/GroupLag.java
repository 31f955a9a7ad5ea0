package io.moldau.report;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.GroupListing;
import io.moldau.admin.LogAdmin;
import io.moldau.admin.PartialResult;
import io.moldau.protocol.api.TopicPartition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The lag of a group in the partitions in which it has committed offsets. */
public record GroupLag(GroupListing group, List<PartitionLag> partitions) {

    /** The maximum number of concurrent lookups. */
    private static final int MAX_CONCURRENT_LOOKUPS = 100;

    /** Asks for the lag of several groups, as of {@code now}; cheaper than one lookup per group. */
    public static PartialResult<List<GroupLag>> of(Admin admin, PartialResult<List<GroupListing>> groups, Instant now) {
        LogAdmin logs = admin.logs();
        List<Map<TopicPartition, Long>> committed =
                forEach(groups.found(), group -> admin.groups().committed(group.group()));
        Set<TopicPartition> partitions = new TreeSet<>();
        committed.forEach(offsets -> partitions.addAll(offsets.keySet()));
        // One lookup for all groups: a leader that hangs causes only one wait.
        return groups.with(LogRange.of(logs, partitions), (listings, range) -> {
            List<List<PartitionLag>> lags =
                    forEach(committed, offsets -> PartitionLag.of(logs, range, offsets.keySet(), offsets, now));
            List<GroupLag> joined = new ArrayList<>(listings.size());
            for (int i = 0; i < listings.size(); i++) {
                joined.add(new GroupLag(listings.get(i), lags.get(i)));
            }
            return joined;
        });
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
                    lag.partitions().size(),
                    PartitionLag.sum(lag.partitions()),
                    PartitionLag.maxSeconds(lag.partitions()).orElse(null),
                    GroupReport.type(lag.group()));
        }
        return listing;
    }
}
