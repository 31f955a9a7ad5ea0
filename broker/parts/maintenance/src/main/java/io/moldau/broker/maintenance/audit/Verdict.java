package io.moldau.broker.maintenance.audit;

import java.util.List;

/** What the audit of a segment concludes. */
sealed interface Verdict {
    /** Nothing is wrong; {@code compared} says whether another replica has the same checksum. */
    record Healthy(boolean compared) implements Verdict {}

    /**
     * The segment needs a repair.
     *
     * @param defects in the order of the file; none if only indexes are wrong
     * @param sources the brokers from which the repair may copy
     */
    record Damaged(String problem, List<Defect> defects, List<Integer> sources) implements Verdict {
        Damaged(List<Defect> defects, List<Integer> sources) {
            this(defects.get(0).problem(), defects, sources);
        }
    }

    /**
     * A compacted segment ends with a gap in which another replica has records. Lost files look like that, and so does
     * what Kafka's cleaner leaves. A repair is right in both cases, but readers do not wait for it.
     */
    record Unproven(Damaged damage) implements Verdict {}

    /** Something is wrong, but this replica may be the one that is right: nothing is changed. */
    record Undecided(String problem) implements Verdict {}
}
