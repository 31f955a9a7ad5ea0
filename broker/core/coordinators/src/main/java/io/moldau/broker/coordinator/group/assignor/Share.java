package io.moldau.broker.coordinator.group.assignor;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The lots of one member during an assignment. */
final class Share {
    static final String ANY_RACK = "";

    private static final Comparator<Share> SOONEST =
            Comparator.<Share>comparingLong(share -> share.dueInMs).thenComparing(share -> share.id);

    static final Comparator<Share> SMALLEST =
            Comparator.<Share>comparingInt(share -> share.size).thenComparing(SOONEST);

    static final Comparator<Share> LARGEST =
            Comparator.<Share>comparingInt(share -> -share.size).thenComparing(SOONEST);

    final String id;
    final String rack;
    final Team team;
    private final long dueInMs;

    /** The member gives away the last lot of a list first. */
    final Map<Pool, List<Lot>> lots = new LinkedHashMap<>(2);

    int size;

    Share(String id, String rack, long dueInMs, Team team) {
        this.id = id;
        this.rack = rack;
        this.dueInMs = dueInMs;
        this.team = team;
    }

    boolean hasRack() {
        return !rack.equals(ANY_RACK);
    }

    void add(Pool pool, Lot lot) {
        lot.giveTo(this);
        lots.computeIfAbsent(pool, any -> new ArrayList<>()).add(lot);
        size++;
    }
}
