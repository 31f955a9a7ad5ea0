package io.moldau.broker.snapshot;

import io.moldau.broker.log.FutureLog;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.producer.ActiveProducer;
import io.moldau.broker.log.store.LogStore;
import io.moldau.broker.metadata.MetadataHistory;
import io.moldau.broker.partition.FollowerStatus;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.partition.Role;
import io.moldau.broker.security.acl.Permission;
import io.moldau.broker.snapshot.Source.Scope;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.relations.LogDirUsage;
import io.moldau.protocol.relations.View;
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The relations over this broker's replicas and their logs. None of them reads a file. Any thread. */
public final class ReplicaRelations {
    private record SegmentRow(TopicPartition partition, long baseOffset, long endOffset, int bytes, long writtenMs) {}

    private record ProducerRow(TopicPartition partition, ActiveProducer producer) {}

    private final int brokerId;
    private final Partitions partitions;
    private final LogStore logs;
    private final MetadataHistory history;
    private final DiskGrowth growth;
    private final Loop loop;
    private final long heapBytes;

    /** @param loop the controller loop */
    public ReplicaRelations(
            int brokerId,
            Partitions partitions,
            LogStore logs,
            MetadataHistory history,
            DiskGrowth growth,
            Loop loop,
            long heapBytes) {
        this.brokerId = brokerId;
        this.partitions = partitions;
        this.logs = logs;
        this.history = history;
        this.growth = growth;
        this.loop = loop;
        this.heapBytes = heapBytes;
    }

    /** The sources, for the catalog. */
    public List<Source<?>> sources() {
        return List.of(
                new Source<>(replicas(), Scope.EACH_BROKER, this::scanReplicas)
                        .caching(ReplicaCache.COLUMNS, new ReplicaCache(partitions, replicas(), loop)),
                new Source<>(followers(), Scope.EACH_BROKER, () -> scan(Partition::followers)),
                new Source<>(LogDirUsage.VIEW, Scope.EACH_BROKER, this::logDirs),
                new Source<>(segments(), Scope.EACH_BROKER, () -> scan(ReplicaRelations::segmentsOf)),
                new Source<>(producers(), Scope.EACH_BROKER, () -> scan(ReplicaRelations::producersOf))
                        .requiring(Permission.READ_TOPIC));
    }

    private <T> CompletableFuture<List<T>> scan(Function<Partition, List<T>> description) {
        CompletableFuture<List<T>> rows = new CompletableFuture<>();
        CaptureLimit limit = new CaptureLimit(heapBytes);
        ReplicaScan.run(partitions, partition -> limit.describe(partition, description), loop, rows::complete);
        return rows.thenApply(limit::requireComplete);
    }

    private CompletableFuture<List<ReplicaRow>> scanReplicas() {
        return scan(partition -> List.of(ReplicaRow.of(partition)));
    }

    private View<ReplicaRow> replicas() {
        return View.<ReplicaRow>named("replicas", "A replica, as its own broker sees it")
                .integer("broker", "The broker that has it", row -> brokerId)
                .partition(ReplicaRow::partition)
                .text("topic_id", "The id of the topic in its log", ReplicaRow::topicId)
                .text("role", "leader, follower or unassigned", ReplicaRelations::role)
                .integer(
                        "leader_epoch",
                        "The leader epoch of that role",
                        row -> row.role().leaderEpoch())
                .integers("replicas", "The assigned brokers; empty unless it leads", ReplicaRow::replicas)
                .integers("isr", "The confirmed ISR; empty unless it leads", ReplicaRow::isr)
                .timestamp(
                        "in_sync_since",
                        "When it joined the ISR, or when its broker started; null if it is not in sync",
                        row -> history.inSyncSinceMs(row.partition()))
                .integer("log_start_offset", "The first offset that it serves", ReplicaRow::logStartOffset)
                .integer("last_stable_offset", "The end for read_committed consumers", ReplicaRow::lastStableOffset)
                .integer("high_watermark", "The end for other consumers", ReplicaRow::highWatermark)
                .integer("end_offset", "The offset of its next record", ReplicaRow::endOffset)
                .integer("lag", "Records behind the high watermark in the leader's last response", ReplicaRow::lag)
                .text("log_dir", "Its log directory", ReplicaRow::logDir)
                .bool("online", "Whether that directory works", ReplicaRow::isOnline)
                .integer("size_bytes", "The size of its segments, without indexes", ReplicaRow::sizeInBytes)
                .integer("segments", "How many segments it has", ReplicaRow::segments)
                .text(
                        "future_log_dir",
                        "The log directory to which it is moving, if any",
                        row -> row.future() == null ? null : row.future().dir().name())
                .integer(
                        "future_size_bytes",
                        "The size of its copy there",
                        row -> row.future() == null ? null : row.future().sizeInBytes())
                .integer(
                        "future_lag",
                        "About how many offsets that copy lacks",
                        row -> row.future() == null ? null : row.future().offsetLag());
    }

    private static String role(ReplicaRow row) {
        if (row.isLeader()) {
            return "leader";
        }
        return row.role() instanceof Role.Follower ? "follower" : "unassigned";
    }

    private View<FollowerStatus> followers() {
        return View.<FollowerStatus>named("followers", "A follower as its leader sees it, even if its broker is down")
                .integer("broker", "The broker of the follower", FollowerStatus::broker)
                .partition(FollowerStatus::partition)
                .integer("leader", "The broker of the leader", row -> brokerId)
                .bool("in_sync", "Whether it is in the ISR", FollowerStatus::isInSync)
                .integer(
                        "end_offset",
                        "Where it last fetched; null before its first fetch in this leader epoch",
                        row -> known(row.endOffset()))
                .integer(
                        "lag",
                        "Records from there to the leader's end offset",
                        row -> row.endOffset() < 0 ? null : row.leaderEndOffset() - row.endOffset())
                .integer(
                        "behind_ms",
                        "The time since it had all records, at most the age of the leader epoch",
                        FollowerStatus::behindMs);
    }

    private CompletableFuture<Iterable<LogDirUsage>> logDirs() {
        List<LogDir> directories = List.copyOf(logs.directories());
        return scanReplicas()
                .thenApply(replicas -> () ->
                        directories.stream().map(dir -> usage(dir, replicas)).iterator());
    }

    /** Asks the file system, so not on a loop. */
    private LogDirUsage usage(LogDir dir, List<ReplicaRow> replicas) {
        LongSummaryStatistics sizes = replicas.stream()
                .filter(replica -> replica.logDir().equals(dir.name()))
                .mapToLong(ReplicaRow::sizeInBytes)
                .summaryStatistics();
        LongSummaryStatistics futures = replicas.stream()
                .map(ReplicaRow::future)
                .filter(future -> future != null && future.dir() == dir)
                .mapToLong(FutureLog::sizeInBytes)
                .summaryStatistics();
        boolean isOnline = dir.isOnline();
        return new LogDirUsage(
                brokerId,
                dir.name(),
                isOnline,
                sizes.getCount(),
                sizes.getSum() + futures.getSum(),
                isOnline ? dir.totalBytes() : -1,
                isOnline ? dir.usableBytes() : -1,
                growth.bytesPerSecond(dir.name()),
                futures.getCount());
    }

    private View<SegmentRow> segments() {
        return View.<SegmentRow>named("segments", "A segment of a replica")
                .integer("broker", "The broker that has it", row -> brokerId)
                .partition(SegmentRow::partition)
                .integer("base_offset", "The offset in its file name", SegmentRow::baseOffset)
                .integer("end_offset", "The offset after its last record", SegmentRow::endOffset)
                .integer("size_bytes", "Its size, without indexes", SegmentRow::bytes)
                .timestamp("written_at", "When the broker last appended to it", SegmentRow::writtenMs);
    }

    private static List<SegmentRow> segmentsOf(Partition partition) {
        return partition
                .log()
                .describeSegments(each -> new SegmentRow(
                        partition.id(), each.baseOffset(), each.endOffset(), each.sizeInBytes(), each.lastAppendMs()));
    }

    private View<ProducerRow> producers() {
        return View.<ProducerRow>named("producers", "An idempotent producer that the leader of a partition remembers")
                .integer("broker", "The broker of the leader", row -> brokerId)
                .partition(ProducerRow::partition)
                .integer(
                        "producer_id",
                        "The id of the producer",
                        row -> row.producer().producerId())
                .integer("producer_epoch", "Its epoch", row -> row.producer().epoch())
                .integer(
                        "last_sequence",
                        "The sequence number of its last record",
                        row -> known(row.producer().lastSequence()))
                .timestamp(
                        "written_at",
                        "The timestamp of its last batch or marker",
                        row -> row.producer().lastTimestampMs())
                .integer(
                        "transaction_start_offset",
                        "The first offset of its open transaction, if it has one",
                        row -> known(row.producer().txnFirstOffset()));
    }

    private static List<ProducerRow> producersOf(Partition partition) {
        if (!(partition.role() instanceof Role.Leader)) {
            return List.of();
        }
        return partition.log().producers().describe().stream()
                .map(producer -> new ProducerRow(partition.id(), producer))
                .toList();
    }

    private static @Nullable Long known(long number) {
        return number < 0 ? null : number;
    }
}
