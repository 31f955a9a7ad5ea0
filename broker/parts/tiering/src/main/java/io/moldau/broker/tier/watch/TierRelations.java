package io.moldau.broker.tier.watch;

import io.moldau.broker.snapshot.Source;
import io.moldau.broker.tier.TierShard;
import io.moldau.protocol.relations.View;
import io.moldau.protocol.runtime.Loop;
import java.util.List;

/** The relation over the tiered replicas of a broker. Every broker has it; without a bucket it is empty. */
public final class TierRelations {
    private TierRelations() {}

    /** The source, for the catalog. */
    public static Source<TierStatus> source(int brokerId, List<TierShard> shards, Loop loop) {
        View<TierStatus> view = View.<TierStatus>named(
                        "tiered_replicas", "A replica of a tiered topic, on a broker with a bucket")
                .integer("broker", "The broker that has it", row -> brokerId)
                .partition(TierStatus::partition)
                .bool("leads", "Whether it is the leader, which alone uploads", TierStatus::isLeader)
                .text(
                        "state",
                        "tiered, paused or returning; off only while work on the bucket still fails",
                        row -> row.state().word())
                .integer("log_start_offset", "The first offset in either tier", TierStatus::logStartOffset)
                .integer("local_start_offset", "The first offset on its disk", TierStatus::localStartOffset)
                .integer(
                        "uploaded_end_offset",
                        "The offset after the last record in the bucket, when it last looked",
                        row -> row.uploadedEnd() < 0 ? null : row.uploadedEnd())
                .integer("local_bytes", "The size of its segments", TierStatus::localBytes)
                .integer(
                        "remote_bytes",
                        "The size of the segments in the bucket; null unless it leads",
                        row -> row.remote() == null ? null : row.remote().bytes())
                .integer(
                        "remote_segments",
                        "Their number",
                        row -> row.remote() == null ? null : row.remote().segments())
                .integer(
                        "lag_bytes",
                        "The size of the sealed segments that wait for their upload; 0 unless it leads",
                        row -> row.lag().bytes())
                .integer("lag_segments", "Their number", row -> row.lag().segments())
                .text("failure", "The work on the bucket that fails, with the last reason", TierStatus::problem)
                .timestamp(
                        "failing_since",
                        "Its first failure in a row",
                        row -> row.failure() == null ? null : row.failure().sinceMs());
        return new Source<>(view, Source.Scope.EACH_BROKER, () -> TierStatus.ofAll(shards, loop));
    }
}
