package io.moldau.report.health;

import io.moldau.admin.QuorumDescription;

/** The reasons why the quorum of a cluster without ZooKeeper is not healthy. */
enum QuorumCheck implements Check {
    NO_QUORUM_LEADER {
        @Override
        public void examine(Facts facts, Findings findings) {
            if (facts.quorum().lacksLeader()) {
                findings.add(
                        Severity.BROKEN,
                        "the quorum has no leader",
                        "no partition gets a new leader or another ISR, and the other findings may be out of date",
                        "start more than half of the voters, and check that they reach each other's inter-broker listeners;"
                                + " if half of them have lost their quorum.log, only this helps: moldau recover");
            }
        }
    },

    SILENT_VOTER {
        @Override
        public void examine(Facts facts, Findings findings) {
            facts.quorum()
                    .description()
                    .ifPresent(quorum -> quorum.voters().stream()
                            .filter(voter -> !quorum.answers(voter))
                            .forEach(voter -> findings.add(
                                    Severity.DEGRADED,
                                    "voter " + voter.id() + " does not answer the leader of the quorum",
                                    "the quorum survives the failure of " + quorum.spareVoters() + " more voters",
                                    remedy(quorum, voter.id(), facts))));
        }

        private String remedy(QuorumDescription quorum, int id, Facts facts) {
            return quorum.observers().stream().anyMatch(observer -> observer.id() == id)
                    ? "the broker has returned without its quorum.log, or with an older copy; make it a voter again: moldau quorum add "
                            + id
                    : HealthCheck.revive(id, facts) + "; if it is gone for good: moldau quorum remove " + id
                            + ", and add another";
        }
    }
}
