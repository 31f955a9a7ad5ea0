package io.moldau.report;

import io.moldau.admin.GroupAdmin;
import io.moldau.admin.GroupDescription;
import io.moldau.admin.GroupDescription.Epochs;
import io.moldau.admin.GroupDescription.MemberDescription;
import io.moldau.admin.GroupListing;
import io.moldau.admin.PartialResult;
import io.moldau.admin.ShareDeliveries;
import io.moldau.admin.ShareGroupAdmin;
import io.moldau.admin.ShareOffset;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Groups in memory, which return the same errors as a coordinator. */
public final class FakeGroups implements GroupAdmin {

    private final Map<String, List<MemberDescription>> members = new TreeMap<>();
    private final Map<String, Map<TopicPartition, Long>> offsets = new TreeMap<>();

    private final Map<String, Epochs> epochs = new TreeMap<>();

    private final Map<String, Map<TopicPartition, ShareOffset>> shareOffsets = new TreeMap<>();

    /** What the leaders are delivering, to whichever share group. */
    public final Map<TopicPartition, ShareDeliveries> deliveries = new TreeMap<>();

    /** The brokers that do not answer. */
    public final SortedMap<Integer, String> missing = new TreeMap<>();

    /** Adds a group. */
    public FakeGroups group(String name, MemberDescription... those) {
        members.put(name, List.of(those));
        offsets.put(name, new TreeMap<>());
        return this;
    }

    /** Adds a group of the consumer protocol. */
    public FakeGroups reconciling(String name, Epochs itsEpochs, MemberDescription... those) {
        epochs.put(name, itsEpochs);
        return group(name, those);
    }

    /** Adds a share group, and returns its offsets. */
    public Map<TopicPartition, ShareOffset> share(String name, MemberDescription... those) {
        reconciling(name, new Epochs(2, 2), those);
        return shareOffsets.computeIfAbsent(name, any -> new TreeMap<>());
    }

    public Map<TopicPartition, Long> offsets(String group) {
        return offsets.computeIfAbsent(group, name -> new TreeMap<>());
    }

    public boolean has(String group) {
        return members.containsKey(group);
    }

    @Override
    public CompletableFuture<PartialResult<List<GroupListing>>> list() {
        return CompletableFuture.completedFuture(new PartialResult<>(listings(), missing));
    }

    private List<GroupListing> listings() {
        return members.keySet().stream().map(this::listing).toList();
    }

    @Override
    public CompletableFuture<List<GroupListing>> list(int broker) {
        return CompletableFuture.completedFuture(listings());
    }

    private GroupListing listing(String group) {
        if (shareOffsets.containsKey(group)) {
            String state = members.getOrDefault(group, List.of()).isEmpty() ? GroupListing.EMPTY : "Stable";
            return new GroupListing(group, state, GroupListing.SHARE, GroupListing.SHARE, 1);
        }
        if (epochs.containsKey(group)) {
            return new GroupListing(group, "Reconciling", "consumer", GroupListing.CONSUMER, 1);
        }
        List<MemberDescription> those = members.get(group);
        String state = those == null ? GroupListing.DEAD : those.isEmpty() ? GroupListing.EMPTY : "Stable";
        return new GroupListing(group, state, those == null ? "" : "consumer", "classic", 1);
    }

    @Override
    public CompletableFuture<GroupDescription> describe(String group) {
        List<MemberDescription> those = members.getOrDefault(group, List.of());
        return CompletableFuture.completedFuture(
                new GroupDescription(listing(group), those.isEmpty() ? "" : "range", those, epochs.get(group)));
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Long>> committed(String group) {
        return CompletableFuture.completedFuture(Map.copyOf(offsets(group)));
    }

    @Override
    public CompletableFuture<Void> commit(String group, Map<TopicPartition, Long> committed) {
        if (!members.getOrDefault(group, List.of()).isEmpty()) {
            return CompletableFuture.failedFuture(new ApiException(ErrorCode.UNKNOWN_MEMBER_ID));
        }
        members.putIfAbsent(group, List.of());
        offsets(group).putAll(committed);
        return CompletableFuture.runAsync(() -> {}, Runnable::run);
    }

    @Override
    public CompletableFuture<Map<TopicPartition, ApiException>> deleteOffsets(
            String group, Collection<TopicPartition> partitions) {
        if (!members.containsKey(group)) {
            return CompletableFuture.failedFuture(new ApiException(ErrorCode.GROUP_ID_NOT_FOUND));
        }
        offsets(group).keySet().removeAll(partitions);
        return CompletableFuture.completedFuture(Map.of());
    }

    @Override
    public CompletableFuture<Void> delete(String group) {
        List<MemberDescription> those = members.get(group);
        if (those == null || !those.isEmpty()) {
            return CompletableFuture.failedFuture(
                    new ApiException(those == null ? ErrorCode.GROUP_ID_NOT_FOUND : ErrorCode.NON_EMPTY_GROUP));
        }
        members.remove(group);
        offsets.remove(group);
        return CompletableFuture.runAsync(() -> {}, Runnable::run);
    }

    @Override
    public ShareGroupAdmin shares() {
        return new Shares();
    }

    private final class Shares implements ShareGroupAdmin {
        @Override
        public CompletableFuture<Map<TopicPartition, ShareOffset>> offsets(String group) {
            return CompletableFuture.completedFuture(shareOffsets.getOrDefault(group, Map.of()));
        }

        @Override
        public CompletableFuture<Void> alterOffsets(String group, Map<TopicPartition, Long> startOffsets) {
            Map<TopicPartition, ShareOffset> stored = share(group);
            startOffsets.forEach((partition, offset) -> stored.put(partition, new ShareOffset(offset, null)));
            return CompletableFuture.allOf();
        }

        @Override
        public CompletableFuture<Map<String, ApiException>> deleteOffsets(String group, Collection<String> topics) {
            if (!members.getOrDefault(group, List.of()).isEmpty()) {
                return CompletableFuture.failedFuture(new ApiException(ErrorCode.NON_EMPTY_GROUP));
            }
            share(group).keySet().removeIf(partition -> topics.contains(partition.topic()));
            return CompletableFuture.completedFuture(Map.of());
        }

        @Override
        public CompletableFuture<PartialResult<Map<TopicPartition, ShareDeliveries>>> deliveries(
                String group, Set<TopicPartition> partitions) {
            return CompletableFuture.completedFuture(PartialResult.complete(deliveries));
        }
    }
}
