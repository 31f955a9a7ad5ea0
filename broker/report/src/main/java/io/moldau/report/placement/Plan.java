package io.moldau.report.placement;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.Format;
import io.moldau.report.Json;
import io.moldau.report.Listing;
import io.moldau.report.Quantity;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The target replicas of some partitions.
 *
 * @param moves by partition
 */
public record Plan(List<Move> moves) {

    private static final int MAX_NAMED = 5;

    /**
     * One partition's change.
     *
     * @param from the current replicas, the preferred leader first
     * @param to the replicas afterwards, the preferred leader first
     * @param size of the partition, in bytes
     */
    public record Move(TopicPartition partition, List<Integer> from, List<Integer> to, long size) {

        /** The brokers that get a new replica. */
        List<Integer> adding() {
            return to.stream().filter(id -> !from.contains(id)).toList();
        }

        /** Whether a replica is copied; otherwise only the order changes, or just the leader. */
        boolean isCopying() {
            return !adding().isEmpty();
        }

        /** Bytes to copy. */
        long bytes() {
            return size * adding().size();
        }
    }

    /** Counts partitions, and names the first of them. */
    static String named(List<TopicPartition> partitions) {
        return (partitions.size() == 1 ? "1 partition" : partitions.size() + " partitions")
                + partitions.stream()
                        .sorted()
                        .limit(MAX_NAMED)
                        .map(TopicPartition::toString)
                        .collect(Collectors.joining(", ", " (", partitions.size() > MAX_NAMED ? ", ...)" : ")"));
    }

    /** Whether nothing changes. */
    public boolean isEmpty() {
        return moves.isEmpty();
    }

    /** Bytes to copy. */
    long bytes() {
        return moves.stream().mapToLong(Move::bytes).sum();
    }

    /** The new replicas, without the partitions that only need an election. */
    Map<TopicPartition, List<Integer>> targets() {
        Map<TopicPartition, List<Integer>> targets = new LinkedHashMap<>();
        moves.stream()
                .filter(move -> !move.from().equals(move.to()))
                .forEach(move -> targets.put(move.partition(), move.to()));
        return targets;
    }

    /** Such as "12 partitions, 3 GiB to copy". */
    public String summary() {
        String count = moves.size() == 1 ? "1 partition" : moves.size() + " partitions";
        return count
                + (moves.stream().anyMatch(Move::isCopying)
                        ? ", " + Quantity.bytes(bytes()) + " to copy"
                        : ", nothing to copy");
    }

    /** One row for each partition. */
    public Listing listing() {
        Listing listing = new Listing("topic", "partition", "from", "to", "bytes");
        moves.forEach(move -> listing.row(
                move.partition().topic(), move.partition().partition(), move.from(), move.to(), move.bytes()));
        return listing;
    }

    /**
     * Prints the moves.
     *
     * @param isExecuted whether the plan is carried out, for programs
     */
    public void print(Format format, boolean isExecuted, PrintStream out) {
        print(listing(), bytes(), format, isExecuted, out);
    }

    /** Prints the moves of any plan, which copy so many bytes. */
    public static void print(Listing listing, long bytes, Format format, boolean isExecuted, PrintStream out) {
        if (format == Format.JSON) {
            Map<String, Object> document = new LinkedHashMap<>();
            document.put("executed", isExecuted);
            document.put("bytes", bytes);
            document.put("partitions", listing.maps());
            Json.print(document, out);
        } else {
            listing.print(Format.TEXT, out);
        }
        out.flush(); // the move may take hours
    }
}
