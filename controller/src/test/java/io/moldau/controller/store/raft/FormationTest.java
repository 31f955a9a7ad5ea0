package io.moldau.controller.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.store.StoreOp;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What operators do to quorum.voters. */
class FormationTest {

    private final QuorumScene scene = new QuorumScene();

    @Test
    void votersWithDifferentListsFormNoQuorumUntilTheyAgree() {
        scene.launch(2, 3);
        scene.configuredVoters = List.of(1, 2);
        scene.launch(1);
        scene.scheduler.advance(20_000);
        assertThat(scene.events(1)).isEmpty();

        scene.kill(1);
        scene.configuredVoters = List.of(1, 2, 3);
        scene.start(1);

        assertThat(scene.voters(1)).containsExactly(1, 2, 3);
    }

    @Test
    void allVotersMayMoveToOtherAddressesAtOnce() {
        scene.start(1, 2, 3);
        scene.commit(1, StoreOp.create("/n", StoreOp.NO_DATA));
        List.of(1, 2, 3).forEach(scene::kill);

        scene.host = "moved";
        scene.start(1, 2, 3);

        assertThat(scene.version(3, "/n")).isZero();
        assertThat(scene.ask(1, QuorumAdmin::describe).voters())
                .allMatch(voter -> voter.member().address().host().equals("moved"));
    }
}
