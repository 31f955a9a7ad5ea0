package io.moldau.controller.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.protocol.runtime.Alarm;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a broker that no leader answers sends its clients away. */
class IsolationTest {
    private final QuorumScene scene = new QuorumScene();
    private final int leader;
    private final int follower;
    private final int third;

    IsolationTest() {
        scene.start(1, 2, 3);
        leader = scene.leader(1);
        follower = leader % 3 + 1;
        third = follower % 3 + 1;
    }

    @Test
    void alwaysWhileOthersHearALeader() {
        scene.cutLinks.add(List.of(leader, follower));
        scene.scheduler.advance(10_000);

        assertThat(secondsAway(follower, 60)).isEqualTo(60);
        assertThat(scene.alarms(follower)).extracting(Alarm::name).containsExactly("quorum-cut-off");
        assertThat(List.of(leader, third)).noneMatch(id -> scene.quorum(id).isCutOff());

        scene.cutLinks.clear();
        scene.scheduler.advance(2_000);
        assertThat(scene.quorum(follower).isCutOff()).isFalse();
    }

    @Test
    void atTimesWhileAMajorityIsSilent() {
        scene.isolated.add(leader);
        scene.scheduler.advance(10_000);

        assertThat(secondsAway(leader, 8)).isEqualTo(8);
        scene.scheduler.advance(5_000);
        assertThat(secondsAway(leader, 60)).isEqualTo(6);
        assertThat(List.of(follower, third)).noneMatch(id -> scene.quorum(id).isCutOff());
    }

    @Test
    void neverWhileAMajorityHasStopped() {
        scene.kill(leader);
        scene.kill(third);

        assertThat(secondsAway(follower, 60)).isZero();
    }

    @Test
    void neverWhileTheSilentVotersAreNoMajority() {
        scene.kill(third);
        scene.isolated.add(leader);

        assertThat(secondsAway(follower, 60)).isZero();
    }

    @Test
    void notWhenTheMajorityReturns() {
        scene.kill(leader);
        scene.kill(third);
        scene.scheduler.advance(30_000);
        scene.launch(leader, third);

        assertThat(secondsAway(follower, 20)).isZero();
    }

    private int secondsAway(int id, int seconds) {
        int away = 0;
        for (int i = 0; i < seconds; i++) {
            scene.scheduler.advance(1_000);
            away += scene.quorum(id).isCutOff() ? 1 : 0;
        }
        return away;
    }
}
