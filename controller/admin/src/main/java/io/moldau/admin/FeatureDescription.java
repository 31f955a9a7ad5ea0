package io.moldau.admin;

import java.util.List;

/**
 * The levels of one feature in a cluster; 0 is off.
 *
 * @param stored the level that the operator allows
 * @param inForce the lowest level that a live broker offers to clients
 * @param highest the highest level that a live broker knows
 * @param heldBackBy the ids of the live brokers that do not know the stored level, or have no bucket or another than most where the feature needs one; sorted
 */
public record FeatureDescription(String name, int stored, int inForce, int highest, List<Integer> heldBackBy) {

    public FeatureDescription {
        heldBackBy = List.copyOf(heldBackBy);
    }
}
