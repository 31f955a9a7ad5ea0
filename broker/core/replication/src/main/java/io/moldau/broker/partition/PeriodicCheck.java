package io.moldau.broker.partition;

import io.moldau.protocol.runtime.Loop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Checks some partitions of one loop at intervals; no timer runs while there are none. On that loop only. */
final class PeriodicCheck {

    private final Loop loop;
    private final long intervalMs;
    private final Predicate<Partition> check;
    private final Set<Partition> members = new LinkedHashSet<>();
    private boolean scheduled;

    /** @param check returns whether the partition must be checked again */
    PeriodicCheck(Loop loop, long intervalMs, Predicate<Partition> check) {
        this.loop = loop;
        this.intervalMs = intervalMs;
        this.check = check;
    }

    /** Checks the partition from the next interval on. */
    void add(Partition partition) {
        members.add(partition);
        if (!scheduled) {
            scheduled = true;
            loop.schedule(intervalMs, this::checkAll);
        }
    }

    /** Stops checking the partition. */
    void remove(Partition partition) {
        members.remove(partition);
    }

    private void checkAll() {
        // A copy, as a check may add or remove members.
        for (Partition partition : List.copyOf(members)) {
            if (members.contains(partition) && !check.test(partition)) {
                members.remove(partition);
            }
        }
        scheduled = !members.isEmpty();
        if (scheduled) {
            loop.schedule(intervalMs, this::checkAll);
        }
    }
}
