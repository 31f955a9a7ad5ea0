package io.moldau.broker.coordinator.group.assignor;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/** The members with one subscription. */
final class Team {
    final List<Share> members = new ArrayList<>();

    /** The same members; one leaves the set while its size changes. */
    final NavigableSet<Share> bySize = new TreeSet<>(Share.SMALLEST);
}
