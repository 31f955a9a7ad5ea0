package io.moldau.controller.store.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.controller.store.StoreOp;
import io.moldau.protocol.runtime.Alarm;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Operators replace, copy and restore the disks of a running quorum, and use its addresses again. */
class MistakesTest {
    private final QuorumScene scene = new QuorumScene();
    private final List<String> exits = new ArrayList<>();

    MistakesTest() {
        scene.onExit = exits::add;
        scene.start(1, 2, 3);
        scene.commit(1, StoreOp.create("/n", StoreOp.NO_DATA));
    }

    @Test
    void aVoterWithANewDiskIsOfflineAndUnreadyUntilItIsAdded() {
        replaceDisk(3);

        IntStream.of(1, 2, 3)
                .forEach(id ->
                        assertThat(scene.quorum(id).view().offlineVoters()).isOne());
        assertAlarm(3, "has lost its quorum.log", "moldau quorum add 3");

        scene.ask(1, admin -> admin.addVoter(3));
        scene.scheduler.advance(2_000);
        assertThat(scene.alarms(3)).isEmpty();
        assertThat(scene.quorum(1).view().offlineVoters()).isZero();
    }

    @Test
    void aVoterThatHangsIsOffline() {
        scene.isolated.add(3);
        scene.scheduler.advance(10_000);

        assertThat(scene.quorum(1).view().offlineVoters()).isOne();
    }

    @Test
    void afterTwoNewDisksEveryBrokerNamesTheRecovery() {
        replaceDisk(3);
        replaceDisk(2);

        IntStream.of(1, 2, 3).forEach(id -> assertAlarm(id, "[2, 3] have lost", "moldau recover"));
        assertThat(scene.whyNoLeader(2)).contains("moldau recover");
        assertThatThrownBy(() -> scene.ask(1, admin -> admin.addVoter(3))).hasMessageContaining("moldau recover");
    }

    /** The new cluster has the ports 3, 12 and 13, and other broker ids or those of the first. */
    @ParameterizedTest
    @CsvSource({"11,12,13,false", "3,1,2,false", "3,1,2,true"})
    void aNewClusterAtTheAddressOfAFormerVoterDoesNotJoinItsQuorum(int at3, int at12, int at13, boolean aliases) {
        scene.kill(3);
        scene.wipe(3);
        scene.configuredVoters = List.of(3, 12, 13);
        scene.usesAliases = aliases;
        scene.brokerIds.put(3, at3);
        scene.brokerIds.put(12, at12);
        scene.brokerIds.put(13, at13);

        scene.launch(3);
        scene.scheduler.advance(10_000);
        scene.launch(12);
        scene.scheduler.advance(10_000);
        assertThat(scene.events(3)).isEmpty();
        scene.start(13);

        assertThat(scene.read(13, "/n").value()).isEmpty();
        assertThat(scene.version(1, "/n")).isZero();
    }

    @Test
    void aNewBrokerJoinsThroughOtherNamesThanTheVotersAdvertise() {
        scene.usesAliases = true;
        scene.start(4);

        assertThat(scene.version(4, "/n")).isZero();
    }

    @Test
    void aBrokerWithTheLogsOfAClusterFormsNoQuorumOfItsOwn() {
        scene.kill(3);
        scene.wipe(3);
        scene.clusterIds.put(3, "ours");
        scene.configuredVoters = List.of(3);
        scene.launch(3);
        scene.await(() -> !exits.isEmpty());
        assertThat(exits.get(0)).contains("If quorum.voters is wrong, correct it", "moldau recover");

        scene.kill(3);
        scene.configuredVoters = List.of(1, 2, 3);
        scene.start(3);

        assertThat(scene.version(3, "/n")).isZero();
    }

    @Test
    void aVoterWithANewDiskFormsNoEmptyQuorumWithThoseThatHaveLogs() {
        IntStream.of(1, 2, 3).forEach(scene::kill);
        IntStream.of(1, 2, 3).forEach(scene::wipe);
        scene.clusterIds.put(3, "ours");
        scene.launch(1, 2, 3);
        scene.scheduler.advance(10_000);

        assertThat(scene.events(1)).isEmpty();
        assertThat(scene.whyNoLeader(1)).contains("voter 3", "moldau recover");
    }

    @Test
    void aNewBrokerThatHasOnceFormedAQuorumOfItsOwnSaysSo() {
        scene.kill(3);
        scene.wipe(3);
        scene.configuredVoters = List.of(3);
        scene.start(3);
        scene.kill(3);
        scene.configuredVoters = List.of(1, 2, 3);
        scene.start(3);
        scene.scheduler.advance(2_000);

        assertAlarm(3, "the voters [1, 2] of quorum.voters are in another", "move quorum.log");
        assertThat(scene.alarms(1)).isEmpty();
    }

    @Test
    void anotherBrokerDoesNotStartOnACopyOfAVotersLog() {
        scene.disk(4).restore(scene.disk(3).open());
        scene.launch(4);
        scene.await(() -> !exits.isEmpty());

        assertThat(exits.get(0)).contains("belongs to voter 3, but this is broker 4");
    }

    @Test
    void aCopyOfAnObserverDoesNotBecomeAVoterWithIt() {
        scene.start(4);
        scene.disk(5).restore(scene.disk(4).open());
        scene.start(5);
        scene.ask(1, admin -> admin.addVoter(4));
        scene.scheduler.advance(2_000);
        scene.passASnapshot(1);

        assertThat(scene.version(5, "/other0")).isZero();
    }

    @Test
    void aCopyWithTheSameBrokerIdDoesNotTakeThePlaceOfTheVoter() {
        scene.disk(4).restore(scene.disk(3).open());
        scene.brokerIds.put(4, 3);
        scene.launch(4);
        scene.scheduler.advance(5_000);
        scene.passASnapshot(1);
        scene.scheduler.advance(5_000);

        assertThat(scene.disk(3).kept).isEmpty();
        assertThat(scene.disk(4).kept).hasSize(1);
        assertThat(scene.quorum(1).view().offlineVoters()).isZero();
    }

    /** The voter stops before it has announced its last entry. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aRestoredVoterObservesUntilItIsAdded(int id) {
        RaftStorage.Stored backup = scene.disk(id).open();
        scene.commit(id, StoreOp.set("/n", StoreOp.NO_DATA, 0));
        scene.scheduler.advance(id == scene.quorum(id).view().leaderId() ? 1_000 : 10);
        scene.kill(id);
        scene.disk(id).restore(backup);

        scene.start(id);
        scene.scheduler.advance(2_000);

        assertThat(scene.version(id, "/n")).isOne();
        assertAlarm(id, "older copy", "moldau quorum add " + id);
        assertThat(scene.disk(id).kept).hasSize(1);
        scene.ask(id, admin -> admin.addVoter(id));
    }

    @Test
    void votersWithoutPrefacesShareAQuorumWithTheOthers() {
        scene.withoutPrefaces.add(2);
        for (int id = 1; id <= 3; id++) {
            scene.kill(id);
            scene.start(id);
            scene.commit(id, StoreOp.set("/n", StoreOp.NO_DATA, id - 1));
        }

        assertThat(scene.version(2, "/n")).isEqualTo(3);
        assertThat(scene.quorum(2).view().offlineVoters()).isZero();
    }

    private void replaceDisk(int id) {
        scene.kill(id);
        scene.wipe(id);
        scene.launch(id);
        scene.scheduler.advance(10_000);
    }

    private void assertAlarm(int id, String problem, String remedy) {
        assertThat(scene.alarms(id)).hasSize(1);
        Alarm alarm = scene.alarms(id).get(0);
        assertThat(alarm.problem()).contains(problem);
        assertThat(alarm.remedy()).contains(remedy);
    }
}
