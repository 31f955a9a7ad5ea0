package io.moldau.report;

import io.moldau.admin.GroupDescription;
import io.moldau.admin.GroupDescription.MemberDescription;
import io.moldau.admin.ShareDeliveries;
import io.moldau.admin.ShareDeliveries.Oldest;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the leaders of partitions are delivering to a share group, and the records that hold its start offsets back.
 *
 * @param partitions those from which a member fetches, in order
 */
public record QueueReport(GroupDescription group, Map<TopicPartition, ShareDeliveries> partitions) {
    private record Waiting(
            TopicPartition partition,
            Oldest oldest,
            @Nullable MemberDescription holder) {}

    /** How many records of a partition the members hold; null if its leader does not say. */
    @Nullable
    Integer locks(TopicPartition partition) {
        ShareDeliveries found = partitions.get(partition);
        return found == null ? null : Integer.valueOf(found.locks());
    }

    /** One row for each partition with records in flight, on the first of them; the longest wait comes first. */
    public Listing oldest() {
        Listing listing = new Listing(
                "topic",
                "partition",
                "offset",
                "state",
                "deliveries",
                "member",
                "client",
                "host",
                "for_ms",
                "left_ms",
                "explanation");
        for (Waiting each : waiting()) {
            Oldest oldest = each.oldest();
            MemberDescription holder = each.holder();
            listing.row(
                    each.partition().topic(),
                    each.partition().partition(),
                    oldest.offset(),
                    oldest.state(),
                    oldest.deliveryCount(),
                    oldest.memberId(),
                    holder == null ? null : holder.clientId(),
                    holder == null ? null : holder.host(),
                    oldest.forMs(),
                    oldest.leftMs(),
                    explanation(each));
        }
        return listing;
    }

    /** A sentence for each row of {@link #oldest}, which contains text from clients. */
    public List<String> explanations() {
        return waiting().stream().map(QueueReport::explanation).toList();
    }

    private List<Waiting> waiting() {
        Map<String, MemberDescription> members = new HashMap<>();
        group.members().forEach(member -> members.put(member.memberId(), member));
        List<Waiting> all = new ArrayList<>();
        partitions.forEach((partition, deliveries) -> {
            Oldest oldest = deliveries.oldest();
            if (oldest != null) {
                all.add(new Waiting(partition, oldest, members.get(oldest.memberId())));
            }
        });
        all.sort(Comparator.comparingLong(each -> -each.oldest().forMs()));
        return all;
    }

    private static String explanation(Waiting waiting) {
        Oldest oldest = waiting.oldest();
        Long leftMs = oldest.leftMs();
        String reason = switch (oldest.state()) {
            case "acquired" ->
                holder(waiting) + " has held it for " + seconds(oldest.forMs())
                        + (leftMs == null ? "" : ", and the lock ends in " + seconds(leftMs));
            case "available" ->
                leftMs == null ? "it waits for a member to fetch it" : "its back-off ends in " + seconds(leftMs);
            case "archiving" -> "it has waited for " + seconds(oldest.forMs()) + " for its dead letter to be written";
            default -> "it is " + oldest.state() + ", which the coordinator has yet to store";
        };
        int count = oldest.deliveryCount();
        return waiting.partition() + " is at offset " + oldest.offset() + ", "
                + (count == 0 ? "not delivered yet" : count == 1 ? "delivered once" : "delivered " + count + " times")
                + ": " + reason + ".";
    }

    private static String holder(Waiting waiting) {
        MemberDescription holder = waiting.holder();
        return "member " + waiting.oldest().memberId()
                + (holder == null
                        ? " (not in the group)"
                        : " (client " + holder.clientId() + " at " + holder.host() + ")");
    }

    private static String seconds(long ms) {
        return String.format(Locale.ROOT, "%.1f s", ms / 1000.0);
    }
}
