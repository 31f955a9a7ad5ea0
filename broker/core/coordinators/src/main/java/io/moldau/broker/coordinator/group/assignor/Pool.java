package io.moldau.broker.coordinator.group.assignor;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Lots that the same members may have. */
final class Pool {
    final List<Team> teams;
    final List<Lot> lots;

    Pool(List<Team> teams, List<Lot> lots) {
        this.teams = teams;
        this.lots = lots;
        Set<Team> subscribers = new HashSet<>(teams);
        for (Lot lot : lots) {
            if (lot.holder != null && subscribers.contains(lot.holder.team)) {
                lot.giveTo(lot.holder);
            }
        }
    }

    int subscribers() {
        return teams.stream().mapToInt(team -> team.members.size()).sum();
    }

    /** The subscriber that gets the next lot. */
    Share smallest() {
        Share smallest = teams.get(0).bySize.first();
        for (int i = 1; i < teams.size(); i++) {
            Share other = teams.get(i).bySize.first();
            smallest = Share.SMALLEST.compare(other, smallest) < 0 ? other : smallest;
        }
        return smallest;
    }
}
