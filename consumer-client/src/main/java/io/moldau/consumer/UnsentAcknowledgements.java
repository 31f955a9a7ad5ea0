package io.moldau.consumer;

import io.moldau.consumer.share.Acknowledgements;
import io.moldau.consumer.share.Acknowledgements.Run;
import io.moldau.consumer.share.Lease;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Collects a share consumer's acknowledgements until its next poll or commit. User's thread only. */
final class UnsentAcknowledgements {
    private final Map<Lease, NavigableMap<Long, Run>> runs = new LinkedHashMap<>();

    /** Only a single offset may be added twice; its later type counts. */
    void add(Lease lease, long first, long last, byte type) {
        runs.computeIfAbsent(lease, any -> new TreeMap<>()).put(first, new Run(first, last, type));
    }

    /** Removes and returns all, with neighbours of one type as one run. */
    List<Acknowledgements> take() {
        List<Acknowledgements> taken = new ArrayList<>();
        runs.forEach((lease, ofLease) -> {
            List<Run> joined = new ArrayList<>();
            for (Run run : ofLease.values()) {
                Run before = joined.isEmpty() ? null : joined.get(joined.size() - 1);
                if (before != null && before.type() == run.type() && before.last() + 1 == run.first()) {
                    joined.set(joined.size() - 1, new Run(before.first(), run.last(), run.type()));
                } else {
                    joined.add(run);
                }
            }
            taken.add(new Acknowledgements(lease, joined));
        });
        runs.clear();
        return taken;
    }
}
