package io.moldau.controller.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.HostPort;
import io.moldau.controller.store.ClusterIdNode;
import io.moldau.controller.store.SessionEvent;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.raft.microraft.MicroRaftConsensus;
import io.moldau.protocol.runtime.Alarm;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A recovery founds a quorum on one stopped broker, and all brokers start. */
class RefoundingTest {
    private final QuorumScene scene = new QuorumScene();

    RefoundingTest() {
        scene.start(1, 2, 3);
        scene.commit(1, StoreOp.create("/cluster", StoreOp.NO_DATA));
        scene.commit(1, StoreOp.create(StorePaths.CLUSTER_ID, ClusterIdNode.encode("ours")));
        scene.passASnapshot(1);
        scene.commit(1, StoreOp.create("/n", StoreOp.NO_DATA));
        scene.commit(1, StoreOp.set("/n", StoreOp.NO_DATA, 0));
        IntStream.of(1, 2, 3).forEach(id -> {
            scene.read(id, "/n");
            scene.clusterIds.put(id, "ours");
        });
    }

    @Test
    void theVotersWithNewDisksVoteAgainAndBrokerEpochsGrow() {
        scene.commit(2, new StoreOp.Create("/session", StoreOp.NO_DATA, StoreOp.Lifetime.EPHEMERAL));
        scene.read(3, "/session");
        scene.isolated.add(3);
        IntStream.range(0, 5).forEach(i -> scene.commit(2, StoreOp.create("/missed" + i, StoreOp.NO_DATA)));
        long lastCzxid = scene.read(2, "/missed4").value().orElseThrow().czxid();
        stopAll();
        scene.isolated.clear();
        scene.wipe(1);
        scene.wipe(2);

        found(3, 1_000);
        scene.start(1, 2, 3);

        awaitVoters(1, 2, 3);
        scene.kill(3);
        assertThat(scene.version(1, "/n")).isOne();
        assertThat(scene.read(1, "/session").value()).isEmpty();
        scene.commit(1, StoreOp.create("/new", StoreOp.NO_DATA));
        assertThat(scene.read(2, "/new").value().orElseThrow().czxid()).isGreaterThan(lastCzxid);
        assertThat(scene.alarms(1)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFormerMajorityGivesWayAndKeepsItsLogs(boolean aliases) {
        stopAll();
        found(3, 1_000);
        scene.usesAliases = aliases;
        scene.start(1, 2, 4);
        scene.commit(1, StoreOp.create("/former", StoreOp.NO_DATA));

        scene.start(3);

        awaitVoters(1, 2, 3);
        scene.await(() -> scene.events(4).size() == 3);
        assertThat(scene.events(4).get(1)).isInstanceOf(SessionEvent.Lost.class);
        IntStream.of(1, 2, 3, 4)
                .forEach(id -> assertThat(scene.read(id, "/former").value()).isEmpty());
        assertThat(replay(scene.disk(1).kept.get(0)).image().nodes()).containsKey("/former");
    }

    @Test
    void theFounderDoesNotLeadWhileTheFormerQuorumMayHaveAMajority() {
        stopAll();
        found(3, 1_000);
        scene.isolated.add(3);
        scene.launch(1, 2, 3);
        scene.scheduler.advance(30_000);

        assertThat(scene.events(3)).isEmpty();
        assertThat(scene.alarms(3)).extracting(Alarm::name).containsExactly("quorum-recovery-incomplete");
        assertThat(scene.whyNoLeader(3)).contains("Start the other voters");
    }

    @Test
    void ofTwoRecoveriesTheLaterRemains() {
        stopAll();
        found(1, 2_000);
        found(2, 1_000);
        scene.launch(1, 2, 3);

        awaitVoters(1, 2, 3);
        assertThat(replay(scene.disk(2).open()).image().foundedMs()).isEqualTo(2_000);
    }

    @Test
    void theMembersOfAnotherClusterDoNotGiveWay() {
        stopAll();
        found(3, 1_000);
        scene.clusterIds.put(1, "other");
        scene.clusterIds.put(2, "other");
        scene.launch(1, 2, 3);
        scene.scheduler.advance(30_000);

        assertThat(scene.disk(1).kept).isEmpty();
        assertThat(scene.events(1)).hasSize(1);
    }

    @Test
    void aRecoveredCopyOfTheClusterAtOtherAddressesDisturbsNothing() {
        scene.disk(5).restore(scene.disk(1).open());
        scene.brokerIds.put(5, 1);
        found(5, 1_000);
        scene.launch(5);
        scene.scheduler.advance(30_000);

        IntStream.of(1, 2, 3).forEach(id -> assertThat(scene.disk(id).kept).isEmpty());
    }

    @Test
    void aVoterThatTheOperatorRemovesAfterwardsStaysRemoved() {
        stopAll();
        found(1, 1_000);
        scene.launch(1, 2, 3);
        awaitVoters(1, 2, 3);

        scene.ask(1, admin -> admin.removeVoter(3));
        scene.kill(1);
        scene.start(1);
        scene.scheduler.advance(30_000);

        assertThat(scene.voters(1)).containsExactly(1, 2);
    }

    private void stopAll() {
        List.of(1, 2, 3).forEach(scene::kill);
    }

    private void found(int port, long nowMs) {
        StoredQuorum former = replay(scene.disk(port).open());
        scene.disk(port)
                .replace(former.successor(
                        scene.brokerIds.getOrDefault(port, port),
                        new HostPort(scene.host, port),
                        former.image().nodes(),
                        0,
                        nowMs));
    }

    private static StoredQuorum replay(RaftStorage.Stored stored) {
        return new StoredQuorum(stored, MicroRaftConsensus::commandOf);
    }

    private void awaitVoters(int... ids) {
        scene.await(() -> IntStream.of(ids).allMatch(id -> {
            QuorumImage image = replay(scene.disk(id).open()).image();
            return image.foundedMs() > 0 && image.voters().size() == ids.length;
        }));
        scene.scheduler.advance(5_000);
    }
}
