package io.moldau.compat.member;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The assignments and reads of the members of one group so far, from their outputs. */
public final class GroupHistory {

    /**
     * A member owned a partition from one time to another, both in milliseconds; the end is {@link Long#MAX_VALUE}
     * while the member still does.
     */
    private record Ownership(String member, String partition, long fromMs, long untilMs) {

        boolean overlaps(Ownership other) {
            return partition.equals(other.partition)
                    && !member.equals(other.member)
                    && fromMs < other.untilMs
                    && other.fromMs < untilMs;
        }
    }

    /** A time in which a partition had no owner, or none of its records was read. */
    public record Stop(String partition, long fromMs, long lengthMs) {}

    private final Map<String, Map<String, Long>> owned = new HashMap<>();
    private final List<Ownership> ownerships = new ArrayList<>();
    private final Set<String> read = new HashSet<>();
    private final Map<String, List<Long>> readTimesMs = new HashMap<>();
    private int revocations;
    private int reads;
    private int rebalances;

    /** Adds one member's output; a killed member lost its partitions at {@code killedMs}. */
    void add(String member, List<String> lines, @Nullable Long killedMs) {
        Map<String, Long> since = owned.computeIfAbsent(member, name -> new HashMap<>());
        for (String line : lines) {
            String[] words = line.split(" ", -1);
            switch (words[0]) {
                case MemberOutput.ASSIGNED -> {
                    rebalances++;
                    for (int i = 2; i < words.length; i++) {
                        since.put(words[i], Long.parseLong(words[1]));
                    }
                }
                case MemberOutput.REVOKED -> {
                    for (int i = 2; i < words.length; i++) {
                        revocations++;
                        end(member, words[i], since.remove(words[i]), Long.parseLong(words[1]));
                    }
                }
                case MemberOutput.READ -> {
                    reads++;
                    read.add(words[1] + " " + words[2]);
                    readTimesMs
                            .computeIfAbsent(words[1], partition -> new ArrayList<>())
                            .add(Long.parseLong(words[3]));
                }
                default -> {}
            }
        }
        if (killedMs != null) {
            since.forEach((partition, fromMs) -> end(member, partition, fromMs, killedMs));
            since.clear();
        }
    }

    private void end(String member, String partition, @Nullable Long fromMs, long untilMs) {
        if (fromMs == null) {
            throw new AssertionError(member + " revoked " + partition + ", which it did not own");
        }
        ownerships.add(new Ownership(member, partition, fromMs, untilMs));
    }

    /** How many partitions each member owns now. */
    public Map<String, Integer> sizes() {
        Map<String, Integer> sizes = new HashMap<>();
        owned.forEach((member, partitions) -> sizes.put(member, partitions.size()));
        return sizes;
    }

    /** The partitions that a member owns now. */
    public Set<String> owned(String member) {
        return Set.copyOf(owned.getOrDefault(member, Map.of()).keySet());
    }

    /** The number of different records that were read. */
    public int distinctReads() {
        return read.size();
    }

    /** How often a record was read again. */
    public int repeatedReads() {
        return reads - read.size();
    }

    /** The number of assignments that members received. */
    public int rebalances() {
        return rebalances;
    }

    /** How many partitions members have given up or lost, except by a kill. */
    public int revocations() {
        return revocations;
    }

    /** The partitions of which a record was read after a time. */
    public Set<String> readSince(long timeMs) {
        return readTimesMs.entrySet().stream()
                .filter(times -> times.getValue().stream().anyMatch(readMs -> readMs > timeMs))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Partitions that a member gave up, only to be their next owner. */
    public List<String> needlessRevocations() {
        return handovers().stream()
                .filter(handover ->
                        handover.from().member().equals(handover.to().member()))
                .map(Handover::toString)
                .toList();
    }

    /** The longest time between two owners of a partition that ended after {@code sinceMs}. */
    public Stop longestVacancy(long sinceMs) {
        return longest(
                handovers().stream()
                        .map(handover -> new Stop(
                                handover.to().partition(),
                                handover.from().untilMs(),
                                handover.to().fromMs() - handover.from().untilMs()))
                        .toList(),
                sinceMs);
    }

    /** The longest time between two reads of a partition that ended after {@code sinceMs}. */
    public Stop longestPause(long sinceMs) {
        List<Stop> pauses = new ArrayList<>();
        readTimesMs.forEach((partition, timesMs) -> {
            timesMs.sort(null);
            for (int i = 1; i < timesMs.size(); i++) {
                pauses.add(new Stop(partition, timesMs.get(i - 1), timesMs.get(i) - timesMs.get(i - 1)));
            }
        });
        return longest(pauses, sinceMs);
    }

    private static Stop longest(List<Stop> stops, long sinceMs) {
        return stops.stream()
                .filter(stop -> stop.fromMs() + stop.lengthMs() > sinceMs)
                .max(Comparator.comparingLong(Stop::lengthMs))
                .orElseThrow();
    }

    private record Handover(Ownership from, Ownership to) {}

    private List<Handover> handovers() {
        List<Ownership> all = allOwnerships();
        all.sort(Comparator.comparing(Ownership::partition).thenComparingLong(Ownership::fromMs));
        List<Handover> handovers = new ArrayList<>();
        for (int i = 1; i < all.size(); i++) {
            if (all.get(i - 1).partition().equals(all.get(i).partition())) {
                handovers.add(new Handover(all.get(i - 1), all.get(i)));
            }
        }
        return handovers;
    }

    private List<Ownership> allOwnerships() {
        List<Ownership> all = new ArrayList<>(ownerships);
        owned.forEach((member, partitions) -> partitions.forEach(
                (partition, fromMs) -> all.add(new Ownership(member, partition, fromMs, Long.MAX_VALUE))));
        return all;
    }

    /** Partitions that two members owned at one time. */
    public List<String> doubleOwners() {
        List<Ownership> all = allOwnerships();
        List<String> found = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            for (int j = 0; j < i; j++) {
                if (all.get(i).overlaps(all.get(j))) {
                    found.add(all.get(i) + " and " + all.get(j));
                }
            }
        }
        return found;
    }

    @Override
    public String toString() {
        return "owned " + owned + ", read " + read.size() + " records, " + repeatedReads() + " of them again";
    }
}
