package io.moldau.chaos.share;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the members of a share group have printed, and the rules that it must satisfy. */
final class Deliveries {
    /** A member may print a record this long after it has got it, and a lock may be that old when its leader dies. */
    private static final long LAG_MS = 60_000;

    /** A record's place, with the partition as {@code topic-0}. */
    record Place(String partition, long offset) {}

    /** A dead letter; {@code value} is null without a copy. */
    record Letter(
            Place place,
            int deliveryCount,
            boolean rejected,
            @Nullable String value) {}

    private enum Result {
        UNSENT,
        UNKNOWN,
        REFUSED,
        /** Confirmed when the lock may have ended: like Kafka, a leader confirms whatever is below the start offset. */
        LATE,
        CONFIRMED
    }

    private static final class Delivery {
        private final String member;
        private final Place place;
        private final long gotMs;
        private final int count;
        private final char step;
        private long commitMs;
        private Result result = Result.UNSENT;

        Delivery(String member, String[] words) {
            this.member = member;
            this.gotMs = Long.parseLong(words[1]);
            this.place = new Place(words[2], Long.parseLong(words[3]));
            this.count = Integer.parseInt(words[4]);
            this.step = words[5].charAt(0);
        }

        boolean mayBe(String steps) {
            return steps.indexOf(step) >= 0 && result != Result.UNSENT && result != Result.REFUSED;
        }

        boolean is(String steps) {
            return steps.indexOf(step) >= 0 && result == Result.CONFIRMED;
        }

        @Override
        public String toString() {
            return "#%d to %s at %d, %s at %d %s".formatted(count, member, gotMs, step, commitMs, result);
        }
    }

    private final Map<Place, List<Delivery>> byPlace = new HashMap<>();
    private final int lockMs;

    Deliveries(int lockMs) {
        this.lockMs = lockMs;
    }

    /** Adds the output of a member: {@code got} for each record of a poll, {@code commit}, and each partition's {@code result}. */
    void add(String member, List<String> lines) {
        List<Delivery> held = new ArrayList<>();
        List<Delivery> committed = List.of();
        for (String line : lines) {
            String[] words = line.split(" ", -1);
            switch (words[0]) {
                case "got" -> {
                    var delivery = new Delivery(member, words);
                    held.add(delivery);
                    byPlace.computeIfAbsent(delivery.place, any -> new ArrayList<>())
                            .add(delivery);
                }
                case "commit" -> {
                    committed = held;
                    held = new ArrayList<>();
                    for (Delivery delivery : committed) {
                        delivery.commitMs = Long.parseLong(words[1]);
                        delivery.result = Result.UNKNOWN;
                    }
                }
                case "result" ->
                    committed.stream()
                            .filter(delivery -> delivery.place.partition().equals(words[1]))
                            .forEach(delivery -> delivery.result = result(words));
                default -> {}
            }
        }
    }

    /** The line has the longest time for which the member can have had the records; it may have taken some to reach it. */
    private Result result(String[] words) {
        Result result = Result.valueOf(words[3].toUpperCase(Locale.ROOT));
        return result == Result.CONFIRMED && Long.parseLong(words[2]) > lockMs / 2 ? Result.LATE : result;
    }

    private Stream<Delivery> all() {
        return byPlace.values().stream().flatMap(List::stream);
    }

    /** The partitions in which a member whose name begins so has finished a record that it got after some time. */
    Set<String> servedSince(String member, long sinceMs) {
        return all().filter(each -> each.member.startsWith(member) && each.gotMs >= sinceMs && each.is("asj"))
                .map(each -> each.place.partition())
                .collect(Collectors.toSet());
    }

    /** Whether a member has records that it has not acknowledged, and stalls. */
    boolean isStalling(String member) {
        return all().anyMatch(each -> each.member.equals(member) && each.step == 's' && each.result == Result.UNSENT);
    }

    /** The delivery counts of a record, in order. */
    List<Integer> counts(Place place) {
        return of(place).stream().map(each -> each.count).sorted().toList();
    }

    private List<Delivery> of(Place place) {
        return byPlace.getOrDefault(place, List.of());
    }

    /**
     * The broken rules, once the group has no lag.
     *
     * @param due the value of each record that the group has to get; it may get no other
     * @param letters each with a copy
     * @param killedMs when brokers were killed: they forget the locks, and the deliveries that are not acknowledged
     */
    List<String> violations(Map<Place, String> due, Collection<Letter> letters, int limit, List<Long> killedMs) {
        Map<Place, List<Letter>> lettersOf = letters.stream().collect(Collectors.groupingBy(Letter::place));
        List<String> found = new ArrayList<>();
        Stream.of(due.keySet(), byPlace.keySet(), lettersOf.keySet())
                .flatMap(Set::stream)
                .distinct()
                .forEach(place -> {
                    List<Letter> own = lettersOf.getOrDefault(place, List.of());
                    String value = due.get(place);
                    String problem =
                            value == null ? "is no record for members" : problemOfEnd(of(place), own, value, limit);
                    problem = problem != null ? problem : problemOfLocks(of(place), killedMs);
                    if (problem != null) {
                        found.add(place + " " + problem + ": " + of(place) + " " + own);
                    }
                });
        return found;
    }

    private static @Nullable String problemOfEnd(List<Delivery> all, List<Letter> letters, String value, int limit) {
        boolean mayBeRejected = all.stream().anyMatch(each -> each.mayBe("j"));
        if (all.stream().anyMatch(each -> each.count > limit)) {
            return "is delivered beyond the limit";
        } else if (letters.isEmpty() && all.stream().noneMatch(each -> each.mayBe("as"))) {
            return "is neither accepted nor a dead letter";
        } else if (letters.isEmpty() && all.stream().anyMatch(each -> each.is("j"))) {
            return "is rejected without a dead letter";
        } else if (!letters.isEmpty() && all.stream().anyMatch(each -> each.is("as"))) {
            return "is accepted and a dead letter";
        } else if (letters.stream()
                .anyMatch(each -> each.rejected() ? !mayBeRejected : each.deliveryCount() != limit)) {
            return "is given up too early";
        }
        return letters.stream().allMatch(each -> value.equals(each.value())) ? null : "has a wrong copy";
    }

    /** A confirmed acknowledgement proves that its member has held the record since the delivery. */
    private static @Nullable String problemOfLocks(List<Delivery> all, List<Long> killedMs) {
        for (Delivery one : all) {
            for (Delivery other : all) {
                if (other.count > one.count && one.is("asj")) {
                    return "comes again after its end";
                } else if (other.count > one.count && one.is("l") && other.gotMs < one.commitMs) {
                    return "is held by two members";
                } else if (other.count == one.count && !other.equals(one) && one.gotMs <= other.gotMs) {
                    boolean isForgotten =
                            killedMs.stream().anyMatch(ms -> ms > one.gotMs - LAG_MS && ms <= other.gotMs);
                    if (!isForgotten || (one.is("aslj") && other.is("aslj"))) {
                        return "is handed out twice as the same delivery";
                    }
                }
            }
        }
        return null;
    }

    /** How often each step had each result. */
    Map<String, Long> outcomes() {
        return all().collect(Collectors.groupingBy(
                each -> each.step + " " + each.result, TreeMap::new, Collectors.counting()));
    }
}
