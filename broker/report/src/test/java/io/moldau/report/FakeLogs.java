package io.moldau.report;

import io.moldau.admin.LogAdmin;
import io.moldau.admin.LogDirDescription;
import io.moldau.admin.LogDirDescription.ReplicaLog;
import io.moldau.admin.PartialResult;
import io.moldau.admin.SegmentDescription;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.LongStream;

/** Logs in memory, which keep only offsets and timestamps. */
public final class FakeLogs implements LogAdmin {

    private record Log(long start, List<Long> timestampsMs) {

        long end() {
            return start + timestampsMs.size();
        }

        OptionalLong firstAt(long timestampMs) {
            return LongStream.range(start, end())
                    .filter(offset -> timestampsMs.get((int) (offset - start)) >= timestampMs)
                    .findFirst();
        }
    }

    public final List<LogDirDescription> directories = new ArrayList<>();

    public final Map<TopicPartition, List<SegmentDescription>> segments = new TreeMap<>();

    /** The next batches of each broker's replicas. */
    public final Map<Integer, Map<TopicPartition, ReplicaBatches>> batches = new TreeMap<>();

    /** How often someone has asked the leaders for log end offsets. */
    public int endLookups;

    /** The directories that refuse moves. */
    public final List<String> cordoned = new ArrayList<>();

    private final Map<TopicPartition, Log> logs = new TreeMap<>();

    /** A log whose records begin at {@code start} and have these timestamps. */
    public FakeLogs log(String topic, int partition, long start, long... timestampsMs) {
        logs.put(
                new TopicPartition(topic, partition),
                new Log(start, LongStream.of(timestampsMs).boxed().toList()));
        return this;
    }

    @Override
    public CompletableFuture<PartialResult<Map<TopicPartition, Long>>> starts(Collection<TopicPartition> partitions) {
        return each(partitions, log -> OptionalLong.of(log.start())).thenApply(PartialResult::complete);
    }

    @Override
    public CompletableFuture<PartialResult<Map<TopicPartition, Long>>> ends(Collection<TopicPartition> partitions) {
        endLookups++;
        return each(partitions, log -> OptionalLong.of(log.end())).thenApply(PartialResult::complete);
    }

    @Override
    public CompletableFuture<Long> deleteRecords(TopicPartition partition, long before) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Long>> offsetsAt(
            Collection<TopicPartition> partitions, long timestampMs) {
        return each(partitions, log -> log.firstAt(timestampMs));
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Long>> timestampsAt(Map<TopicPartition, Long> offsets) {
        Map<TopicPartition, Long> found = new TreeMap<>();
        offsets.forEach((partition, offset) -> {
            Log log = logs.get(partition);
            if (log != null && offset < log.end()) {
                found.put(partition, log.timestampsMs().get((int) (offset - log.start())));
            }
        });
        return CompletableFuture.completedFuture(found);
    }

    @Override
    public CompletableFuture<Map<TopicPartition, List<SegmentDescription>>> segments(
            Collection<TopicPartition> partitions) {
        return CompletableFuture.completedFuture(segments);
    }

    @Override
    public CompletableFuture<PartialResult<List<LogDirDescription>>> directories() {
        return CompletableFuture.completedFuture(PartialResult.complete(directories));
    }

    @Override
    public CompletableFuture<Map<TopicPartition, ReplicaBatches>> batches(
            int broker, Map<TopicPartition, Long> offsets, int maxBytes, int waitMs) {
        return CompletableFuture.completedFuture(batches.getOrDefault(broker, Map.of()));
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Long>> ends(int broker, Collection<TopicPartition> replicas) {
        return ends(replicas).thenApply(PartialResult::all);
    }

    /** Refuses a directory that is not there; a copy appears at once, and stays until {@link #finishMoves}. */
    @Override
    public CompletableFuture<Map<TopicPartition, ApiException>> move(int broker, Map<TopicPartition, String> targets) {
        Map<TopicPartition, ApiException> refused = new TreeMap<>();
        List<LogDirDescription> own = directories(broker).join();
        targets.forEach((partition, path) -> {
            LogDirDescription target = own.stream()
                    .filter(each -> each.path().equals(path))
                    .findFirst()
                    .orElse(null);
            if (target == null) {
                refused.put(partition, new ApiException(ErrorCode.LOG_DIR_NOT_FOUND));
            } else if (cordoned.contains(path)) {
                refused.put(partition, new ApiException(ErrorCode.INVALID_REPLICA_ASSIGNMENT));
            } else if (own.stream().noneMatch(each -> each.replicas().containsKey(partition))) {
                refused.put(partition, new ApiException(ErrorCode.REPLICA_NOT_AVAILABLE));
            } else {
                own.forEach(
                        each -> each.replicas().computeIfPresent(partition, (same, log) -> log.future() ? null : log));
                target.replicas().putIfAbsent(partition, new ReplicaLog(0, 1, true));
            }
        });
        return CompletableFuture.completedFuture(refused);
    }

    /** Puts each replica in the place of its copy. */
    public void finishMoves() {
        for (LogDirDescription target : directories) {
            Map.copyOf(target.replicas()).forEach((partition, copy) -> {
                for (LogDirDescription source : directories(target.broker()).join()) {
                    if (copy.future()
                            && !source.path().equals(target.path())
                            && source.replicas().containsKey(partition)) {
                        target.replicas().put(partition, source.replicas().remove(partition));
                    }
                }
            });
        }
    }

    @Override
    public CompletableFuture<List<LogDirDescription>> directories(int broker) {
        return CompletableFuture.completedFuture(directories.stream()
                .filter(directory -> directory.broker() == broker)
                .toList());
    }

    private CompletableFuture<Map<TopicPartition, Long>> each(
            Collection<TopicPartition> partitions, Function<Log, OptionalLong> offset) {
        Map<TopicPartition, Long> found = new TreeMap<>();
        for (TopicPartition partition : partitions) {
            Log log = logs.get(partition);
            if (log != null) {
                offset.apply(log).ifPresent(known -> found.put(partition, known));
            }
        }
        return CompletableFuture.completedFuture(found);
    }
}
