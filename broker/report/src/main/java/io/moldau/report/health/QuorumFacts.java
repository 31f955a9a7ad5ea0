package io.moldau.report.health;

import io.moldau.admin.QuorumDescription;
import java.util.Optional;

/**
 * The quorum of a cluster without ZooKeeper.
 *
 * @param description empty if there is no quorum, or no leader describes it
 * @param lacksLeader whether a broker says that it reaches no leader
 */
public record QuorumFacts(Optional<QuorumDescription> description, boolean lacksLeader) {
    static final QuorumFacts NONE = new QuorumFacts(Optional.empty(), false);
    static final QuorumFacts NO_LEADER = new QuorumFacts(Optional.empty(), true);
}
