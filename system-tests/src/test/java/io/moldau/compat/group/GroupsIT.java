package io.moldau.compat.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.compat.group.MemberOutput.Assigned;
import io.moldau.process.BrokerFixture;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Groups of Java clients of three versions, under steady writes: members join, leave, crash and restart. Every record
 * is read, and no partition has two owners in one generation.
 */
class GroupsIT {

    private static final String RANGE = "org.apache.kafka.clients.consumer.RangeAssignor";
    private static final String COOPERATIVE = "org.apache.kafka.clients.consumer.CooperativeStickyAssignor";

    @RegisterExtension
    static final BrokerFixture BROKER =
            BrokerFixture.underTest(broker -> broker.with("group.initial.rebalance.delay.ms", "200")
                    .with("group.min.session.timeout.ms", "1000")
                    .with("offsets.topic.num.partitions", "3"));

    @ParameterizedTest
    @CsvSource({"eager, " + RANGE, "cooperative, " + COOPERATIVE})
    void membersJoinLeaveAndCrash(String name, String assignor) throws Exception {
        try (TrialGroup group = TrialGroup.start(BROKER, name, assignor)) {
            RunningMember first = group.joinAsProcess("2.8.2");
            group.awaitSettled(first);
            RunningMember second = group.join("3.9.2");
            RunningMember third = group.join("4.3.1");
            group.awaitSettled(first, second, third);
            second.stop();
            group.awaitSettled(first, third);
            RunningMember fourth = group.join("3.9.2");
            first.crash();
            group.awaitSettled(third, fourth);
            group.finish();
        }
    }

    /**
     * Each member restarts within its session timeout: the group does not rebalance, and every member keeps its
     * partitions.
     */
    @Test
    void staticMembersAreRestartedOneByOne() throws Exception {
        List<String> versions = List.of("2.8.2", "3.9.2", "4.3.1");
        try (TrialGroup group = TrialGroup.start(BROKER, "static", RANGE)) {

            RunningMember[] members = new RunningMember[versions.size()];
            for (int i = 0; i < members.length; i++) {
                members[i] = group.joinAs("instance-" + i, versions.get(i));
            }
            group.awaitSettled(members);
            for (int i = 0; i < members.length; i++) {
                Assigned before = assigned(members[i]);
                members[i].stop();
                members[i] = group.joinAs("instance-" + i, versions.get((i + 1) % versions.size()));
                group.awaitSettled(members);
                Assigned after = assigned(members[i]);
                assertThat(after.partitions()).as("instance-" + i).isEqualTo(before.partitions());
                assertThat(after.owner().generation())
                        .as("generation of instance-" + i)
                        .isEqualTo(before.owner().generation());
            }
            group.finish();
        }
    }

    /** Two members with one group instance id: the later one stays, the earlier one is fenced. */
    @Test
    void aSecondMemberWithTheSameInstanceIdFencesTheFirst() throws Exception {
        try (TrialGroup group = TrialGroup.start(BROKER, "twins", RANGE)) {
            RunningMember earlier = group.joinAs("instance", "3.9.2");
            group.awaitSettled(earlier);
            RunningMember later = group.joinAs("instance", "4.3.1");
            group.awaitSettled(later);
            TrialGroup.await("the end of the earlier member", () -> !earlier.isAlive());
            assertThat(earlier.tail()).contains("FencedInstanceIdException");
            group.finish();
        }
    }

    private static Assigned assigned(RunningMember member) {
        Optional<Assigned> assigned = member.assigned();
        assertThat(assigned).as(member::tail).isPresent();
        return assigned.orElseThrow();
    }
}
