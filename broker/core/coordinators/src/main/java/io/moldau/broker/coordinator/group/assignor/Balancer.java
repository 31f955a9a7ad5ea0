package io.moldau.broker.coordinator.group.assignor;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Gives each lot an owner, until no member could pass a lot to one that has at least two fewer. Used once. */
final class Balancer {
    /** How many lots of a donor are considered for a receiver in another rack. */
    private static final int LOOK_BACK = 32;

    /** High numbers go first, so that each member has a part of every topic. */
    private static final Comparator<Lot> GIVEN_AWAY_LAST =
            Comparator.comparing(Lot::moves).thenComparingInt(Lot::number);

    private final List<Pool> pools;
    private final Set<Team> teams = new LinkedHashSet<>();
    private final NavigableSet<Share> donors = new TreeSet<>(Share.LARGEST);

    Balancer(List<Pool> pools) {
        // Lots with few subscribers go first: the others can still fill the gaps.
        this.pools = pools.stream()
                .sorted(Comparator.comparingInt(Pool::subscribers))
                .toList();
        pools.forEach(pool -> teams.addAll(pool.teams));
    }

    /** Ends, because each round evens out the shares or leaves fewer lots in a far rack. */
    void run() {
        boolean traded;
        do {
            count();
            handOut();
            boolean moved;
            do {
                moved = level();
            } while (moved);
            traded = new RackTrades().improve(pools, teams);
        } while (traded);
    }

    private void count() {
        for (Team team : teams) {
            team.bySize.clear();
            for (Share share : team.members) {
                share.lots.clear();
                share.size = 0;
            }
        }
        for (Pool pool : pools) {
            pool.lots.stream().filter(Lot::hasOwner).forEach(lot -> lot.owner().add(pool, lot));
        }
        for (Team team : teams) {
            team.members.forEach(share -> share.lots.values().forEach(lots -> lots.sort(GIVEN_AWAY_LAST)));
            team.bySize.addAll(team.members);
        }
    }

    private void handOut() {
        for (Pool pool : pools) {
            pool.lots.stream().filter(lot -> !lot.hasOwner()).forEach(lot -> give(pool.smallest(), pool, lot));
        }
    }

    private void give(Share receiver, Pool pool, Lot lot) {
        boolean isDonor = donors.remove(receiver);
        receiver.team.bySize.remove(receiver);
        receiver.add(pool, lot);
        receiver.team.bySize.add(receiver);
        if (isDonor) {
            donors.add(receiver);
        }
    }

    /** Lets each member give away what it can, the largest first; false if none could. */
    private boolean level() {
        teams.forEach(team -> donors.addAll(team.members));
        boolean moved = false;
        for (Share donor = donors.pollFirst(); donor != null; donor = donors.pollFirst()) {
            if (giveOne(donor)) {
                donors.add(donor);
                moved = true;
            }
        }
        return moved;
    }

    private boolean giveOne(Share donor) {
        Pool best = null;
        Share receiver = null;
        for (Pool pool : donor.lots.keySet()) {
            Share smallest = pool.smallest();
            if (smallest.size <= donor.size - 2 && (receiver == null || smallest.size < receiver.size)) {
                best = pool;
                receiver = smallest;
            }
        }
        if (best == null || receiver == null) {
            return false;
        }
        List<Lot> lots = Objects.requireNonNull(donor.lots.get(best));
        Lot lot = lots.remove(choose(lots, donor, receiver));
        if (lots.isEmpty()) {
            donor.lots.remove(best);
        }
        donor.team.bySize.remove(donor);
        donor.size--;
        donor.team.bySize.add(donor);
        give(receiver, best, lot);
        return true;
    }

    private static int choose(List<Lot> lots, Share donor, Share receiver) {
        int best = lots.size() - 1;
        for (int i = best - 1; i >= Math.max(0, lots.size() - LOOK_BACK) && lots.get(i).racks != null; i--) {
            best = gain(lots.get(i), donor, receiver) > gain(lots.get(best), donor, receiver) ? i : best;
        }
        return best;
    }

    private static int gain(Lot lot, Share donor, Share receiver) {
        return (lot.isNear(receiver) ? 1 : 0) - (lot.isNear(donor) ? 1 : 0);
    }
}
