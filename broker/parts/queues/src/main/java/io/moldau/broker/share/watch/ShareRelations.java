package io.moldau.broker.share.watch;

import io.moldau.broker.share.ShareShard;
import io.moldau.broker.share.ShareStatus;
import io.moldau.broker.share.ShareStatus.Head;
import io.moldau.broker.snapshot.Source;
import io.moldau.broker.snapshot.Source.Scope;
import io.moldau.protocol.relations.View;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The relations over what this broker delivers to share groups. Any thread.
 *
 * @param loop the controller loop
 */
public record ShareRelations(int brokerId, Loop loop, Clock clock, List<ShareShard> shards) {
    /** @param atMs the wall time of the capture */
    private record Captured(ShareStatus status, long atMs) {}

    private record LockRow(ShareStatus status, String member, int locks) {}

    public List<Source<?>> sources() {
        return List.of(
                new Source<>(partitions(), Scope.EACH_BROKER, this::capture),
                Source.derived(
                        locks(),
                        Scope.EACH_BROKER,
                        this::capture,
                        all -> all.stream().flatMap(ShareRelations::locksOf)));
    }

    private CompletableFuture<List<Captured>> capture() {
        CompletableFuture<List<Captured>> captured = new CompletableFuture<>();
        // The time from before the capture: a lock never seems to be more overdue than it is.
        long atMs = clock.wallMs();
        ShareStatus.gather(
                shards,
                any -> true,
                loop,
                all -> captured.complete(
                        all.stream().map(each -> new Captured(each, atMs)).toList()));
        return captured;
    }

    private View<Captured> partitions() {
        return View.<Captured>named("share_partitions", "A partition that its leader is delivering to a share group")
                .text(
                        "group_id",
                        "The name of the group",
                        row -> row.status().key().group())
                .partition(row -> row.status().id())
                .integer("broker", "The leader", row -> brokerId)
                .integer("leader_epoch", "Its epoch", row -> row.status().leaderEpoch())
                .integer(
                        "start_offset",
                        "The group is done with every record below it",
                        row -> row.status().startOffset())
                .integer(
                        "lag",
                        "The records that the group is not done with",
                        row -> row.status().lag())
                .integer(
                        "locks",
                        "How many records the members hold",
                        row -> row.status().locks())
                .integer(
                        "in_flight",
                        "How many records count towards the limit",
                        row -> row.status().inFlightRecords())
                .integer(
                        "lock_limit",
                        "At this many records in flight, no new one is delivered",
                        row -> row.status().lockLimit())
                .integer(
                        "unwritten_letters",
                        "The records that wait for their dead letters",
                        row -> row.status().unwrittenLetters())
                .integer(
                        "waiters",
                        "The fetches that wait for records",
                        row -> row.status().waiters())
                .text(
                        "oldest_state",
                        "Of the first record in flight: acquired, available or archiving. Null without one, like the further columns",
                        ofHead(head -> head.state().name().toLowerCase(Locale.ROOT)))
                .integer("oldest_deliveries", "How often it was delivered", ofHead(Head::deliveryCount))
                .text("oldest_member_id", "Who holds it", ofHead(Head::member))
                .timestamp("oldest_since", "When it came into its state", ofHead(Head::sinceMs))
                .integer("oldest_left_ms", "What is left of its lock or its back-off", row -> {
                    Head head = row.status().head();
                    return head == null || head.untilMs() < 0 ? null : Long.valueOf(head.untilMs() - row.atMs());
                });
    }

    private static <V> View.Getter<Captured, V> ofHead(View.Getter<Head, V> value) {
        return row -> {
            Head head = row.status().head();
            return head == null ? null : value.get(head);
        };
    }

    private static Stream<LockRow> locksOf(Captured of) {
        return of.status().locksByMember().entrySet().stream()
                .map(held -> new LockRow(of.status(), held.getKey(), held.getValue()));
    }

    private static View<LockRow> locks() {
        return View.<LockRow>named("share_locks", "A member of a share group that holds records of a partition")
                .text(
                        "group_id",
                        "The name of the group",
                        row -> row.status().key().group())
                .text("member_id", "The id of the member", LockRow::member)
                .partition(row -> row.status().id())
                .integer("locks", "How many records it holds", LockRow::locks);
    }
}
