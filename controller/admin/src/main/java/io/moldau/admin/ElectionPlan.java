package io.moldau.admin;

import io.moldau.protocol.api.ApiException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an unclean election would do with a partition now.
 *
 * @param leader the broker that would lead; −1 if none would
 * @param refusal why none would; null otherwise
 * @param candidates all replicas, the preferred leader first; none if the partition needs no election
 */
public record ElectionPlan(int leader, @Nullable ApiException refusal, List<Candidate> candidates) {

    /** What the controller knows of a replica, in the order of the codes in DescribeElection. */
    public enum Status {
        HAS_LOG,
        /** Its broker has no log of this topic. */
        NO_LOG,
        /** Its broker is not alive. */
        AWAY,
        /** Its broker cannot read the log. */
        OFFLINE,
        /** Its broker is Kafka, which cannot say where a log ends. */
        NOT_ASKED,
        /** Its broker has not answered. */
        SILENT
    }

    /**
     * One replica. The numbers are −1 where they are unknown.
     *
     * @param wasInSync whether it is in the last known ISR
     * @param lastLeaderEpoch of the last batch; a log with a higher one counts as longer
     * @param endOffset exclusive
     * @param highWatermark as this replica last knew it
     */
    public record Candidate(
            int brokerId, Status status, boolean wasInSync, int lastLeaderEpoch, long endOffset, long highWatermark) {}
}
