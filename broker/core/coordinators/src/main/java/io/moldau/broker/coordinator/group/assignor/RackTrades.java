package io.moldau.broker.coordinator.group.assignor;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Brings lots nearer to a replica without making the shares less even: two members swap lots, or one passes a lot to a
 * member of its team that has one fewer. A lot or a share takes part once. Used once.
 */
final class RackTrades {
    /** The lots of members in one rack that are no worse off in another. */
    private record Offer(String from, String to) {}

    private record Vacancy(Team team, String rack, int size) {}

    private final Map<Vacancy, Deque<Share>> vacancies = new HashMap<>();
    private final Set<Share> resized = new HashSet<>();
    private final Set<Lot> traded = new HashSet<>();

    /** Changes owners, and leaves the shares to be counted again; false if no trade helps. */
    boolean improve(List<Pool> pools, Set<Team> teams) {
        for (Pool pool : pools) {
            List<Lot> far = pool.lots.stream()
                    .filter(lot -> !lot.isNear(lot.owner()))
                    .sorted(Comparator.comparing(lot -> !lot.moves()))
                    .toList();
            if (!far.isEmpty()) {
                findVacancies(teams);
                Map<Offer, Deque<Lot>> offers = offers(pool, far);
                far.forEach(lot -> trade(lot, offers));
            }
        }
        return !traded.isEmpty();
    }

    private void findVacancies(Set<Team> teams) {
        if (vacancies.isEmpty()) {
            teams.forEach(team -> team.bySize.forEach(share -> vacancies
                    .computeIfAbsent(new Vacancy(team, share.rack, share.size), any -> new ArrayDeque<>())
                    .add(share)));
        }
    }

    private static Map<Offer, Deque<Lot>> offers(Pool pool, List<Lot> far) {
        Set<String> wanted = far.stream().map(lot -> lot.owner().rack).collect(Collectors.toSet());
        Map<Offer, Deque<Lot>> offers = new HashMap<>();
        for (Lot lot : pool.lots) {
            boolean isFar = !lot.isNear(lot.owner());
            for (String rack : wanted) {
                boolean fits = lot.racks == null || lot.racks.contains(rack);
                if (fits || isFar) {
                    Deque<Lot> lots =
                            offers.computeIfAbsent(new Offer(lot.owner().rack, rack), any -> new ArrayDeque<>());
                    if (fits && (isFar || lot.moves())) {
                        lots.addFirst(lot);
                    } else {
                        lots.addLast(lot);
                    }
                }
            }
        }
        return offers;
    }

    private void trade(Lot lot, Map<Offer, Deque<Lot>> offers) {
        if (traded.contains(lot)) {
            return;
        }
        Share owner = lot.owner();
        Set<String> near = Objects.requireNonNull(lot.racks);
        for (String rack : near) {
            Share vacant = resized.contains(owner)
                    ? null
                    : firstBut(resized, vacancies.get(new Vacancy(owner.team, rack, owner.size - 1)));
            if (vacant != null) {
                Collections.addAll(resized, owner, vacant);
                traded.add(lot);
                lot.giveTo(vacant);
                return;
            }
        }
        for (String rack : near) {
            if (swap(lot, offers.get(new Offer(rack, owner.rack)))) {
                return;
            }
        }
        if (!near.isEmpty()) {
            swap(lot, offers.get(new Offer(Share.ANY_RACK, owner.rack)));
        }
    }

    private boolean swap(Lot lot, @Nullable Deque<Lot> offered) {
        Lot other = firstBut(traded, offered);
        if (other == null) {
            return false;
        }
        Share owner = lot.owner();
        lot.giveTo(other.owner());
        other.giveTo(owner);
        Collections.addAll(traded, lot, other);
        return true;
    }

    private static <T> @Nullable T firstBut(Set<T> used, @Nullable Deque<T> queue) {
        while (queue != null && !queue.isEmpty()) {
            T first = queue.removeFirst();
            if (!used.contains(first)) {
                return first;
            }
        }
        return null;
    }
}
