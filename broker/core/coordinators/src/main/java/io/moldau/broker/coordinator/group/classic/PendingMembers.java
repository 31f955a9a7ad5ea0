package io.moldau.broker.coordinator.group.classic;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Member ids that clients have received but not yet joined with (KIP-394). They expire. All groups of a shard share one
 * {@link Budget}, which bounds the memory that clients can occupy.
 */
final class PendingMembers {

    /** How many more ids the groups of a shard may hold. */
    static final class Budget {

        private int left;

        Budget(int max) {
            left = max;
        }
    }

    private final Budget budget;
    private final Map<String, Long> deadlines = new LinkedHashMap<>();

    PendingMembers(Budget budget) {
        this.budget = budget;
    }

    /** Adds an id; false if there is no room. */
    boolean add(String id, long deadlineMs) {
        if (budget.left == 0) {
            return false;
        }
        budget.left--;
        deadlines.put(id, deadlineMs);
        return true;
    }

    boolean contains(String id) {
        return deadlines.containsKey(id);
    }

    boolean remove(String id) {
        if (deadlines.remove(id) == null) {
            return false;
        }
        budget.left++;
        return true;
    }

    /** Removes the ids whose deadline has passed; true if there were any. */
    boolean expire(long nowMs) {
        int before = deadlines.size();
        deadlines.values().removeIf(deadlineMs -> deadlineMs <= nowMs);
        budget.left += before - deadlines.size();
        return deadlines.size() < before;
    }

    void clear() {
        budget.left += deadlines.size();
        deadlines.clear();
    }

    boolean isEmpty() {
        return deadlines.isEmpty();
    }

    int size() {
        return deadlines.size();
    }

    /** The earliest deadline, if there is any id. */
    OptionalLong nextDeadlineMs() {
        return deadlines.values().stream().mapToLong(Long::longValue).min();
    }
}
