package io.moldau.controller.cluster;

import java.util.ArrayList;
import java.util.List;

/**
 * The replicas of a partition, as broker ids.
 *
 * @param replicas all of them, the preferred leader first; while a reassignment runs, its target and then those it
 *     removes
 * @param adding the replicas that a running reassignment adds
 * @param removing the replicas that a running reassignment removes
 */
public record Assignment(List<Integer> replicas, List<Integer> adding, List<Integer> removing) {

    public Assignment {
        replicas = List.copyOf(replicas);
        adding = List.copyOf(adding);
        removing = List.copyOf(removing);
    }

    /** Whether no reassignment runs. */
    public boolean isSettled() {
        return adding.isEmpty() && removing.isEmpty();
    }

    /** The replicas after a running reassignment, the preferred leader first. */
    public List<Integer> target() {
        return without(replicas, removing);
    }

    /** The replicas before a running reassignment. */
    public List<Integer> origin() {
        return without(replicas, adding);
    }

    /** The assignment while the partition moves to other replicas: it has the old and the new ones (KIP-455). */
    public Assignment towards(List<Integer> newTarget) {
        List<Integer> origin = origin();
        List<Integer> added = without(newTarget, origin);
        List<Integer> removed = without(origin, newTarget);
        List<Integer> all = new ArrayList<>(newTarget);
        all.addAll(removed);
        return new Assignment(all, added, removed);
    }

    private static List<Integer> without(List<Integer> replicas, List<Integer> excluded) {
        return replicas.stream().filter(id -> !excluded.contains(id)).toList();
    }

    /** An assignment without a running reassignment. */
    public static Assignment of(List<Integer> replicas) {
        return new Assignment(replicas, List.of(), List.of());
    }
}
