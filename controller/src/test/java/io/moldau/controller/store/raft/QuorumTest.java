package io.moldau.controller.store.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.config.HostPort;
import io.moldau.controller.store.OpResult;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.quorum.QuorumMessage;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QuorumTest {
    private final QuorumScene scene = new QuorumScene();

    @Test
    void votersWhoseIdsAreOpenFormAQuorumOnceEachHasAnnouncedItsOwn() {
        scene.omitsIds = true;
        scene.brokerIds.put(3, 2);
        scene.launch(1, 2, 3, 4);
        scene.scheduler.advance(10_000);
        assertThat(scene.events(1)).isEmpty();
        assertThat(scene.whyNoLeader(1)).contains("a voter with an id of its own must run at");

        scene.kill(3);
        scene.brokerIds.clear();
        scene.start(3);
        assertThat(scene.voters(3)).containsExactly(1, 2, 3);
        scene.await(() -> scene.store(4).sessionId() != 0);
    }

    @Test
    void aNewQuorumWaitsForAllOfItsVoters() {
        scene.launch(1, 2);
        scene.scheduler.advance(10_000);
        assertThat(scene.events(1)).isEmpty();

        scene.start(3);
        assertThat(scene.voters(3)).containsExactly(1, 2, 3);
    }

    @Test
    void aKilledLeaderLosesItsSessionWithoutATimeout() {
        scene.start(1, 2, 3, 4);
        int leader = scene.leader(4);
        scene.commit(leader, StoreOp.createEphemeral("/controller", StoreOp.NO_DATA));
        int term = scene.quorum(4).view().term();
        long killedMs = scene.scheduler.clock().monotonicMs();

        scene.kill(leader);

        assertThat(scene.commit(4, StoreOp.createEphemeral("/controller", StoreOp.NO_DATA))
                        .isDone())
                .isTrue();
        assertThat(scene.scheduler.clock().monotonicMs() - killedMs)
                .as("virtual milliseconds")
                .isLessThan(50);
        assertThat(scene.quorum(4).view().term()).isEqualTo(term + 1);
        assertThat(scene.events(4)).hasSize(1);
    }

    @Test
    void aCommitWhoseResultWasLostTakesEffectOnce() {
        scene.start(1, 2, 3, 4);
        scene.commit(4, StoreOp.create("/n", StoreOp.NO_DATA));
        scene.deaf.add(4);
        List<Outcome<List<OpResult>>> outcomes = new ArrayList<>();
        scene.loop.call(() -> scene.store(4).commit(List.of(increment()), outcomes::add));
        scene.scheduler.advance(1_500);
        // The result reaches its caller in a snapshot, from another leader.
        scene.passASnapshot(1);
        scene.kill(scene.leader(1));
        scene.deaf.clear();

        scene.await(() -> !outcomes.isEmpty());
        assertThat(outcomes.get(0).value()).containsExactly(new OpResult("/n", 1));
        assertThat(scene.version(4, "/n")).isEqualTo(1);
    }

    @Test
    void aLeaderThatIsCutOffAnswersNoRead() {
        scene.start(1, 2, 3);
        int leader = scene.leader(1);
        scene.isolated.add(leader);

        assertThat(scene.read(leader, "/n").error()).contains(StoreError.CONNECTION_LOSS);
    }

    @Test
    void aCommitWaitsForTheFsync() {
        scene.start(1, 2, 3);
        scene.fsyncMs = 300;
        long beganMs = scene.scheduler.clock().monotonicMs();

        scene.commit(scene.leader(1), StoreOp.create("/n", StoreOp.NO_DATA));

        assertThat(scene.scheduler.clock().monotonicMs() - beganMs).isBetween(300L, 599L);
    }

    @ParameterizedTest
    @ValueSource(ints = {300, 700, 1_500})
    void slowDisksDoNotPreventAnElection(int fsyncMs) {
        scene.start(1, 2, 3, 4);
        int dead = scene.leader(4);
        scene.fsyncMs = fsyncMs;

        scene.kill(dead);

        scene.scheduler.advance(5L * fsyncMs);
        assertThat(scene.quorum(4).view().leaderId()).isNotIn(-1, dead);
    }

    @Test
    void theRepetitionsOfACommitDoNotBurdenASlowDisk() {
        scene.start(1, 2, 3);
        long before = scene.ask(1, QuorumAdmin::describe).commitIndex();
        scene.fsyncMs = 1_200;

        scene.commit(1, StoreOp.create("/n", StoreOp.NO_DATA));
        scene.scheduler.advance(5_000);

        assertThat(scene.ask(1, QuorumAdmin::describe).commitIndex()).isEqualTo(before + 1);
    }

    @Test
    void aNodeThatCouldNotMoveToZooKeeperIsRefused() {
        scene.start(1, 2, 3);

        for (String path : List.of("/.", "/..", "/a\tb")) {
            assertThat(scene.commit(1, StoreOp.create(path, StoreOp.NO_DATA)).error())
                    .as(path)
                    .contains(StoreError.FAILED);
        }
    }

    @Test
    void aMajorityRestartsFromSnapshotsAndLogs() {
        scene.start(1, 2, 3);
        scene.commit(1, StoreOp.create("/n", StoreOp.NO_DATA));
        scene.kill(3);
        scene.passASnapshot(1);
        scene.commit(1, increment());
        scene.kill(1);
        scene.kill(2);

        scene.start(2, 3);

        assertThat(scene.version(3, "/n")).isEqualTo(1);
    }

    @Test
    void aVoterThatHasLostItsDiskVotesOnlyAfterItIsAddedAgain() {
        scene.start(1, 2, 3);
        scene.kill(3);
        scene.commit(1, StoreOp.create("/n", StoreOp.NO_DATA));
        scene.kill(1);
        scene.kill(2);
        scene.wipe(1);

        // Together they would be a majority without the node.
        scene.launch(1, 3);
        scene.scheduler.advance(20_000);
        assertThat(scene.events(3)).isEmpty();

        scene.start(2);
        scene.await(() -> scene.store(1).sessionId() != 0);
        assertThat(scene.quorum(1).view().role()).isEqualTo("observer");
        scene.ask(3, admin -> admin.addVoter(1));
        scene.kill(2);
        assertThat(scene.version(1, "/n")).isZero();
        assertThat(scene.voters(1)).containsExactly(1, 2, 3);
    }

    @Test
    void votersLeaveAndReturnWithoutLosingTheirSessions() {
        scene.start(1, 2, 3, 4);
        scene.commit(4, StoreOp.create("/n", StoreOp.NO_DATA));
        scene.passASnapshot(4);

        scene.ask(4, admin -> admin.addVoter(4));
        for (int id : List.of(1, 2, 3)) {
            scene.ask(id, admin -> admin.removeVoter(id));
            scene.commit(id, increment());
        }
        assertThat(scene.voters(1)).containsExactly(4);
        scene.ask(1, admin -> admin.addVoter(3));
        scene.ask(1, admin -> admin.addVoter(1));
        scene.kill(4);

        assertThat(scene.voters(2)).containsExactly(1, 3, 4);
        for (int id : List.of(1, 2, 3)) {
            assertThat(scene.version(id, "/n")).isEqualTo(3);
            assertThat(scene.events(id)).hasSize(1);
        }
    }

    @Test
    void changesThatCannotWorkAreRefused() {
        scene.start(1, 2, 3);
        scene.kill(3);

        assertThatThrownBy(() -> scene.ask(1, admin -> admin.addVoter(2))).hasMessageContaining("is a voter already");
        assertThatThrownBy(() -> scene.ask(1, admin -> admin.addVoter(9))).hasMessageContaining("does not observe");
        assertThatThrownBy(() -> scene.ask(1, admin -> admin.removeVoter(9))).hasMessageContaining("is no voter");
        assertThatThrownBy(() -> scene.ask(1, admin -> admin.removeVoter(2))).hasMessageContaining("no majority");
        scene.kill(2);
        assertThatThrownBy(() -> scene.voters(1)).hasMessageContaining("has no leader");
        assertThat(scene.quorum(1).view().lacksMajority()).isTrue();
    }

    @Test
    void badInputIsRefused() {
        scene.start(1, 2, 3);
        Uuid otherQuorum = new Uuid(1, 1);
        byte[] foreign = new Envelope(
                        otherQuorum, new Member(2, otherQuorum, new HostPort("other", 2)), new QuorumMessage.Fetch(0))
                .encode();

        assertThat(scene.quorum(1).receive(foreign)).isEqualTo(ErrorCode.INCONSISTENT_CLUSTER_ID);
        assertThat(scene.quorum(1).receive(Arrays.copyOf(foreign, foreign.length - 1)))
                .isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(scene.commit(1, StoreOp.create("/n", new byte[SessionRequests.MAX_BYTES]))
                        .error())
                .contains(StoreError.FAILED);
        assertThat(scene.commit(1, StoreOp.create("n", StoreOp.NO_DATA)).error())
                .contains(StoreError.FAILED);
    }

    private static StoreOp increment() {
        return StoreOp.set("/n", StoreOp.NO_DATA, StoreOp.ANY_VERSION);
    }
}
