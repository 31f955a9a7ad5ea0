package io.moldau.broker.maintenance.stray;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.checkpoint.MalformedFileException;
import io.moldau.broker.log.checkpoint.StrayAlias;
import io.moldau.broker.log.checkpoint.StrayNote;
import io.moldau.broker.log.checkpoint.TierFile;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.directory.PartitionDirectory;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.recovery.LogSummary;
import io.moldau.broker.log.store.StrayFiles;
import io.moldau.broker.log.store.StrayFiles.StrayFile;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionShard;
import io.moldau.broker.partition.Role;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeStraysResponse.DescribedLog;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the strays of this broker: logs that are set aside, and logs that lie in place although no replica uses them.
 * Owned by the store's loop, on which its futures complete.
 */
public final class Strays {

    private static final String NO_NOTE = "set aside without a note, as Kafka and earlier releases do";
    private static final String NOT_OPENED =
            "the broker has not opened it: it is a second copy, or came after the start";

    /**
     * A directory of a log.
     *
     * @param logStartOffset of an open log, and otherwise 0
     * @param reason why it is a stray, unless its note says that; null for the log of a replica
     */
    record Found(
            String logDir,
            String directory,
            TopicPartition partition,
            long logStartOffset,
            @Nullable String reason) {}

    private final StrayContext context;
    private final StrayFiles files;

    public Strays(StrayContext context) {
        this.context = context;
        this.files = new StrayFiles(context.store(), context.background(), context.loop(), context.clock());
    }

    /** The loop on which the methods are called. */
    public Loop loop() {
        return context.loop();
    }

    int logCount() {
        return context.store().size();
    }

    /** The log directories whose strays are unknown. */
    public List<String> offlineLogDirs() {
        return context.store().directories().stream()
                .filter(dir -> !dir.isOnline())
                .map(LogDir::name)
                .toList();
    }

    /** The strays in the online log directories; also a log that the controller is about to assign or to delete. */
    CompletableFuture<List<Found>> find() {
        return files.find().thenCompose(named -> {
            List<Found> found = new ArrayList<>();
            for (StrayFile file : named) {
                TopicPartition partition = LogSummary.partitionOf(file.name());
                if (partition != null) {
                    String reason = LogSummary.isStray(file.name()) ? NO_NOTE : NOT_OPENED;
                    found.add(new Found(file.logDir(), file.name(), partition, 0, reason));
                }
            }
            return withoutReplica().thenApply(more -> {
                more.forEach(found::addAll);
                return found;
            });
        });
    }

    /** The strays in the bucket, of the partitions that this broker leads. */
    CompletableFuture<List<BucketStray>> inBucket() {
        return BucketStray.ofAll(context.tiers().get(), context.loop());
    }

    /** The strays on the disks and in the bucket. */
    CompletableFuture<List<Found>> findAll() {
        return find().thenCombine(
                        inBucket(),
                        (local, remote) -> Stream.concat(
                                        local.stream(),
                                        remote.stream()
                                                .map(each -> new Found(
                                                        each.description().logDir(),
                                                        each.description().directory(),
                                                        each.partition(),
                                                        0,
                                                        BucketStray.REASON)))
                                .toList());
    }

    private CompletableFuture<List<List<Found>>> withoutReplica() {
        MetadataImage image = context.metadata().get();
        CompletableFuture<List<List<Found>>> result = new CompletableFuture<>();
        Gather.<PartitionShard, List<Found>>each(
                context.loop(),
                image.isComplete() ? context.partitions().shards() : List.of(),
                (shard, done) -> shard.loop().execute(() -> done.accept(withoutReplica(shard, image))),
                result::complete);
        return result;
    }

    private List<Found> withoutReplica(PartitionShard shard, MetadataImage image) {
        List<Found> found = new ArrayList<>();
        for (Partition partition : shard.partitions()) {
            Log log = partition.log();
            String reason = partition.role() instanceof Role.Unassigned ? whyNoReplica(log, image) : null;
            if (reason != null && log.dir().isOnline()) {
                log.createDirectory(); // an operator names a stray by its directory
                found.add(inPlace(log, reason));
            }
        }
        return found;
    }

    private @Nullable String whyNoReplica(Log log, MetadataImage image) {
        TopicMetadata topic = image.topic(log.partition().topic());
        if (topic == null) {
            return "the cluster has no such topic";
        }
        PartitionMetadata partition = topic.partition(log.partition().partition());
        if (log.topicId() != null
                && !topic.id().equals(Uuid.ZERO)
                && !topic.id().equals(log.topicId())) {
            return "the cluster's topic of this name has another id";
        } else if (partition == null) {
            return "the topic has no such partition";
        }
        return partition.replicas().contains(context.brokerId()) ? null : "the partition has no replica on this broker";
    }

    private static Found inPlace(Log log, @Nullable String reason) {
        TopicPartition partition = log.partition();
        long start = log.dir().logStartOffsets().get(partition, 0);
        return new Found(log.dir().name(), PartitionDirectory.nameOf(partition), partition, start, reason);
    }

    /**
     * Describes every stray, and the logs of some replicas. Only a stray has a reason.
     *
     * @param replicas partitions of which this broker may have a replica
     */
    public CompletableFuture<List<DescribedLog>> describe(Set<TopicPartition> replicas) {
        if (!context.metadata().get().isComplete()) {
            return CompletableFuture.failedFuture(
                    new ApiException(ErrorCode.REQUEST_TIMED_OUT, "it has not received cluster metadata yet"));
        }
        return find().thenCompose(strays -> {
            Map<List<String>, Found> all = new LinkedHashMap<>();
            Stream<Found> inUse = replicas.stream()
                    .map(context.store()::find)
                    .filter(log -> log != null && log.dir().isOnline())
                    .map(log -> inPlace(log, null));
            Stream.concat(strays.stream(), inUse)
                    .forEach(log -> all.putIfAbsent(List.of(log.logDir(), log.directory()), log));
            Map<Found, Disk> disks = new LinkedHashMap<>();
            all.values().forEach(log -> disks.put(log, context.disk(log.logDir())));
            return context.inBackground(() -> describe(disks))
                    .thenCombine(
                            inBucket(),
                            (local, remote) -> Stream.concat(
                                            local.stream(), remote.stream().map(BucketStray::description))
                                    .toList());
        });
    }

    private static List<DescribedLog> describe(Map<Found, Disk> logs) throws IOException {
        List<DescribedLog> described = new ArrayList<>();
        for (Map.Entry<Found, Disk> log : logs.entrySet()) {
            String directory = log.getKey().directory();
            try {
                LogSummary summary = LogSummary.read(log.getValue(), directory);
                if (summary != null) {
                    described.add(describe(
                            log.getKey(),
                            summary,
                            firstOffset(log.getValue(), summary),
                            StrayAlias.read(log.getValue(), directory)));
                }
            } catch (FileNotFoundException e) {
                // With a directory that is still there, retention or compaction has taken a segment: the client
                // retries.
                if (log.getValue().exists(directory)) {
                    throw e;
                }
            }
        }
        return described;
    }

    /** Below the first segment if the log continues in the bucket. */
    private static long firstOffset(Disk disk, LogSummary log) throws IOException {
        try {
            return Math.min(
                    log.startOffset(), TierFile.read(disk, log.directory()).startOffset());
        } catch (FileNotFoundException e) {
            return log.startOffset();
        } catch (MalformedFileException e) {
            return 0;
        }
    }

    private static DescribedLog describe(Found log, LogSummary summary, long firstOffset, @Nullable String alias) {
        StrayNote note = summary.note();
        long start = Math.max(firstOffset, note == null ? log.logStartOffset() : note.logStartOffset());
        return DescribedLog.builder()
                .logDir(log.logDir())
                .directory(log.directory())
                .alias(alias)
                .topic(summary.partition().topic())
                .partition(summary.partition().partition())
                .topicId(Objects.requireNonNullElse(summary.topicId(), Uuid.ZERO))
                .startOffset(start)
                .remoteEndOffset(start < summary.startOffset() ? summary.startOffset() : -1)
                .endOffset(summary.endOffset())
                .highestEpoch(summary.highestEpoch())
                .bytes(summary.bytes())
                .lastTimestampMs(summary.lastTimestampMs())
                .setAsideMs(note == null ? -1 : note.timeMs())
                .reason(note == null ? log.reason() : note.reason())
                .build();
    }
}
