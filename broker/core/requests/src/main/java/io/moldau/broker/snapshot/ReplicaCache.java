package io.moldau.broker.snapshot;

import io.moldau.broker.log.Log;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionShard;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.partition.Role;
import io.moldau.broker.relations.Row;
import io.moldau.protocol.relations.View;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Captures the columns of replicas that the invariants read every few seconds. An idle replica costs a few comparisons.
 */
final class ReplicaCache implements Source.Capture<Row> {
    /** Each is fixed for a replica, or follows from what {@link Known#isCurrent} compares. */
    static final List<String> COLUMNS = List.of(
            "broker",
            "topic",
            "partition",
            "topic_id",
            "role",
            "leader_epoch",
            "replicas",
            "isr",
            "high_watermark",
            "end_offset",
            "log_dir",
            "online");

    private record Known(
            Log log,
            Role role,
            @Nullable Uuid topicId,
            long highWatermark,
            long endOffset,
            boolean isOnline,
            List<Row> row) {
        boolean isCurrent(Partition partition) {
            return log == partition.log()
                    && Objects.equals(role, partition.role())
                    && Objects.equals(topicId, log.topicId())
                    && highWatermark == log.highWatermark()
                    && endOffset == log.endOffset()
                    && isOnline == log.dir().isOnline();
        }
    }

    private final Partitions partitions;
    private final Function<ReplicaRow, Row> projection;
    private final Loop loop;

    /** The replicas of each shard in the order of its last scan; a list belongs to the loop of its shard. */
    private final Map<PartitionShard, List<Known>> lastScans = new ConcurrentHashMap<>();

    ReplicaCache(Partitions partitions, View<ReplicaRow> view, Loop loop) {
        this.partitions = partitions;
        this.projection = view.projection(COLUMNS);
        this.loop = loop;
    }

    @Override
    public CompletableFuture<List<Row>> begin() {
        CompletableFuture<List<Row>> rows = new CompletableFuture<>();
        ReplicaScan.runByShard(partitions, this::description, loop, rows::complete);
        return rows;
    }

    private Function<Partition, List<Row>> description(PartitionShard shard) {
        List<Known> last = lastScans.getOrDefault(shard, List.of());
        List<Known> next = new ArrayList<>(last.size());
        lastScans.put(shard, next);
        return partition -> {
            int place = next.size();
            next.add(
                    place < last.size() && last.get(place).isCurrent(partition)
                            ? last.get(place)
                            : describe(partition));
            return next.get(place).row();
        };
    }

    private Known describe(Partition partition) {
        ReplicaRow row = ReplicaRow.of(partition);
        return new Known(
                partition.log(),
                row.role(),
                row.topicId(),
                row.highWatermark(),
                row.endOffset(),
                row.isOnline(),
                List.of(projection.apply(row)));
    }
}
