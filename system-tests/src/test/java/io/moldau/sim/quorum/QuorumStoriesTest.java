package io.moldau.sim.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import io.moldau.controller.store.raft.Consensus;
import io.moldau.controller.store.raft.Member;
import io.moldau.controller.store.raft.microraft.EngineBytes;
import io.moldau.sim.QuietLog;
import io.moldau.sim.disk.SimDisk;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Orders of events that have broken Raft engines. The {@link RaftRules} hold throughout each. */
@ExtendWith(QuietLog.class)
class QuorumStoriesTest {
    private static final long SEED = Long.getLong("sim.seed", 1);
    private static final Set<Integer> ALL = Set.of(1, 2, 3, 4, 5);
    private static final Set<Integer> NONE = Set.of();
    private static final int SNAPSHOT_ENTRIES = 10;

    /** Several elections long. */
    private static final long LONG_MS = 8_000;

    /** Longer than a heartbeat period, and shorter than any election timeout. */
    private static final long WITHIN_AN_ELECTION_MS = 700;

    private final Script script = new Script();

    @SuppressWarnings("NullAway.Init") // each story begins with start
    private QuorumWorld world;

    @Test
    void aVoterGivesItsCandidateAnElectionTimeout() {
        startWithUndecidedElection();
        IntSupplier preVotes = () -> script.sent(2, 1, PreVoteRequest.class).size();
        int beforeTheVote = preVotes.getAsInt();

        world.runFor(WITHIN_AN_ELECTION_MS);

        assertThat(preVotes.getAsInt()).isEqualTo(beforeTheVote);
        elect(2, ALL, ALL);
    }

    @Test
    void aCandidateThatReachesNoMajorityKeepsItsTerm() {
        startWithUndecidedElection();
        int term = member(1).term();

        assertLoses(1, Set.of(2));

        assertThat(member(1).term()).isEqualTo(term);
    }

    @Test
    void figure8AnEntryOfAnEarlierTermOnAMajorityMayStillBeReplaced() {
        LogPrefix replicated = figure8UpToC();
        script.replicateUpTo(Long.MAX_VALUE);
        replace(1, 5);
        elect(5, ALL, ALL);
        awaitCommitted(3);
        assertThat(committed().upTo(2).term()).isGreaterThan(replicated.term());
    }

    @Test
    void figure8AnEntryOfThePresentTermCommitsThoseBeforeIt() {
        LogPrefix replicated = figure8UpToC();
        script.replicateUpTo(Long.MAX_VALUE);
        awaitCommitted(3);
        replace(1, 5);
        assertLoses(5, ALL);
        elect(2, ALL, ALL);
        world.await("5 has the entry", () -> log(5).startsWith(replicated));
    }

    /** Steps (a) to (c) of Figure 8 of the Raft paper, with the entry that each leader appends first. */
    private LogPrefix figure8UpToC() {
        startWithLeader(5);
        replace(1, 1);
        elect(1, ALL, Set.of(2));
        world.await("(a) 2 has the entry of 1", () -> log(2).index() == 2);
        LogPrefix replicated = log(2);

        world.node(1).crash();
        elect(5, Set.of(3, 4), NONE);

        replace(5, 1);
        script.replicateUpTo(2);
        elect(1, ALL, Set.of(2, 3));
        world.await(
                "(c) 1 knows that a majority has its old entry",
                () -> Stream.of(2, 3)
                        .allMatch(id ->
                                member(1).consensus().matchIndex(member(id).self()) == 2));
        assertThat(log(3)).isSameAs(replicated);
        assertThat(committed().index()).isOne();
        return replicated;
    }

    @Test
    void aVoteSurvivesARestart() {
        start(3, SNAPSHOT_ENTRIES);
        script.pass(request -> request.to() == 3 && request.message() instanceof PreVoteRequest);
        world.await(
                "1 and 2 stand",
                () -> Stream.of(1, 2)
                        .noneMatch(id -> script.sent(id, 3, VoteRequest.class).isEmpty()));

        VoteResponse first = askForVote(1, 3);
        replace(3, 3);
        world.runFor(1_000);
        VoteResponse second = askForVote(2, 3);

        assertThat(second.getTerm()).isEqualTo(first.getTerm());
        assertThat(first.isGranted()).isTrue();
        assertThat(second.isGranted()).isFalse();
    }

    /** Delivers the candidate's first request late. */
    private VoteResponse askForVote(int candidate, int voter) {
        byte[] request = EngineBytes.encode(
                script.sent(candidate, voter, VoteRequest.class).get(0));
        call(voter, engine -> engine.receive(member(candidate).self(), request));
        world.await(
                voter + " answers",
                () -> !script.sent(voter, candidate, VoteResponse.class).isEmpty());
        return script.sent(voter, candidate, VoteResponse.class).get(0);
    }

    /** The change lies inside the snapshot, or behind its end. */
    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void aSnapshotReplacesAnUncommittedMembershipChange(int entriesBefore) {
        startWithLeader(3);
        script.pass(request -> false);
        call(1, engine -> IntStream.range(0, entriesBefore).forEach(i -> engine.propose(new byte[1], () -> {})));
        removeUncommitted(3);

        elect(2, ALL, Set.of(3));
        world.startClients();
        awaitCommitted(2 * SNAPSHOT_ENTRIES);
        script.favour(2, ALL, ALL);
        world.await("1 catches up", () -> log(1).term() == member(2).term() && log(1).startsWith(log(2)));
        assertThat(script.sent(1, 2, InstallSnapshotResponse.class)).isNotEmpty();

        // With the voters of the replaced change, 1 would need 2.
        world.node(2).crash();
        elect(1, ALL, ALL);
        world.awaitCommits();
        replace(1, 1);
        world.awaitCommits();
        world.checkHistory();
    }

    @Test
    void halfOfFourVotersCommitNothing() {
        startWithLeader(4);
        removeUncommitted(2);
        world.node(1).crash();
        elect(2, ALL, Set.of(3));
        world.await(
                "2 knows that 3 has its entry",
                () -> member(2).consensus().matchIndex(member(3).self()) == 2);
        assertThat(committed().index()).isOne();

        // 1 and 4 are a majority of the voters that 1 knows, and neither has that entry.
        replace(2, 1);
        elect(1, Set.of(4), ALL);
        awaitCommitted(3);
    }

    @Test
    void aCandidateThatRemovesItselfDoesNotCountItsOwnVote() {
        startWithLeader(4);
        removeUncommitted(1);
        replace(1, 1);
        assertLoses(1, Set.of(2));
        elect(1, Set.of(2, 3), ALL);
        awaitCommitted(2);
    }

    @Test
    void oneOfTwoVotersCompletesItsRemovalAfterItIsDeposed() {
        startWithLeader(2);
        removeUncommitted(1);
        world.runFor(LONG_MS);
        byte[] latePreVote = EngineBytes.encode(new DefaultRaftModelFactory()
                .createPreVoteResponseBuilder()
                .setTerm(1)
                .setGranted(true)
                .build());
        call(2, engine -> engine.receive(member(1).self(), latePreVote));
        world.await("2 stands", () -> member(2).term() == 2);
        script.pass(request -> true);
        world.await("2 leads alone", () -> member(2).consensus().isLeader());
    }

    @Test
    void theLongerLogWinsAgainstAMuchLaterTerm() {
        start(3, SNAPSHOT_ENTRIES);
        script.pass(request -> request.from() == 2 && request.message() instanceof PreVoteRequest);
        world.await("2 stands in vain", () -> member(2).term() == 4);
        world.node(2).crash();
        elect(3, ALL, ALL);
        awaitCommitted(1);

        replace(3, 2);
        script.pass(request -> true);
        awaitCommitted(2);
    }

    @Test
    void aNewLeaderFindsTheEndOfAShortLogInFewSteps() {
        start(3, 1_000);
        elect(1, ALL, Set.of(2));
        world.startClients();
        awaitCommitted(60);
        replace(1, 1);
        script.pass(request -> true);
        world.await("3 catches up", () -> log(3).index() >= 60);
        int leader = world.leader().orElseThrow().id();
        assertThat(script.sent(3, leader, AppendEntriesFailureResponse.class).size())
                .isLessThan(30);
    }

    @Test
    void powerLossOnAnyMinorityStopsNothingAndLosesNothing() {
        startWithClients(5);
        for (int first = 1; first <= 5; first++) {
            for (int second = first + 1; second <= 5; second++) {
                world.node(first).crash();
                world.node(second).crash();
                world.awaitCommits();
                world.nodes().forEach(QuorumNode::ensureRunning);
            }
        }
        world.checkHistory();
    }

    /** The power fails in the moment of an acknowledgement, and only a majority returns. */
    @Test
    void powerLossOnAllLosesNothingThatWasAcknowledged() {
        startWithClients(3);
        for (QuorumNode absent : world.nodes()) {
            world.nodes().forEach(QuorumNode::ensureRunning);
            world.awaitCommits();
            world.nodes().forEach(QuorumNode::crash);
            world.nodes().stream().filter(node -> node != absent).forEach(QuorumNode::ensureRunning);
            world.awaitCommits();
        }
        world.checkHistory();
    }

    @Test
    void aMemberThatAppliesItsRemovalAndItsReturnTogetherKeepsRunning() {
        // MicroRaft never adds a founder again, so the member begins as an observer.
        world = new QuorumWorld(SEED, 2, 1, 1_000);
        world.interfere(script);
        elect(1, ALL, ALL);
        script.pass(request -> true);
        world.runFor(LONG_MS);
        world.node(1).call(quorum -> {
            var unused = quorum.admin().addVoter(3);
        });
        world.await("3 votes", () -> member(1).consensus().members().voters().size() == 3);
        Member removed = member(3).self();
        world.node(3).crash();
        call(1, engine -> engine.change(Consensus.Change.REMOVE, removed));
        world.await(
                "1 applies the removal",
                () -> !member(1).consensus().members().all().contains(removed));
        call(1, engine -> engine.change(Consensus.Change.ADD_LEARNER, removed));
        world.await(
                "1 applies the return",
                () -> member(1).consensus().members().all().contains(removed));

        world.node(3).ensureRunning();
        world.runFor(LONG_MS);

        world.startClients();
        world.awaitCommits();
    }

    @Test
    void aRestoredVoterElectsNobodyWhoLacksWhatItHasAcknowledged() {
        startWithClients(3);
        SimDisk.Copy backup = world.node(2).disk().copy("");
        script.favour(1, ALL, Set.of(2));
        world.runFor(LONG_MS);
        assertThat(log(3).startsWith(committed())).isFalse();

        world.node(1).crash();
        world.node(2).restore(backup);
        world.node(2).ensureRunning();
        assertLoses(3, ALL);

        world.node(1).ensureRunning();
        script.pass(request -> true);
        world.awaitCommits();
        world.checkHistory();
    }

    private void start(int voters, int snapshotEntries) {
        world = new QuorumWorld(SEED, voters, 0, snapshotEntries);
        world.interfere(script);
    }

    /** Node 1 leads, and all have its first entry. */
    private void startWithLeader(int voters) {
        start(voters, SNAPSHOT_ENTRIES);
        elect(1, ALL, ALL);
        world.await(
                "all have the first entry",
                () -> world.nodes().stream().allMatch(node -> log(node.id()).index() == 1));
        awaitCommitted(1);
    }

    /** Node 1 of five stands for election, and has just got the vote of node 2 alone. */
    private void startWithUndecidedElection() {
        start(5, SNAPSHOT_ENTRIES);
        script.pass(
                request -> request.from() == 1 && (request.to() == 2 || request.message() instanceof PreVoteRequest));
        world.await("2 votes", () -> !script.sent(2, 1, VoteResponse.class).isEmpty());
    }

    private void startWithClients(int voters) {
        startWithLeader(voters);
        script.pass(request -> true);
        world.startClients();
        world.awaitCommits();
    }

    /** Runs until the node leads and has stored the first entry of its term. */
    private void elect(int id, Set<Integer> voters, Set<Integer> followers) {
        script.favour(id, voters, followers);
        world.await(
                id + " is elected",
                () -> member(id).isElected() && log(id).term() == member(id).term());
    }

    private void assertLoses(int id, Set<Integer> voters) {
        int elections = world.rules().elections();
        script.favour(id, voters, NONE);
        world.runFor(LONG_MS);
        assertThat(world.rules().elections()).as("elections with a winner").isEqualTo(elections);
    }

    /** Node 1, which leads, appends the removal of a voter, and reaches nobody. */
    private void removeUncommitted(int id) {
        script.pass(request -> false);
        call(1, engine -> engine.change(Consensus.Change.REMOVE, member(id).self()));
        world.await("1 stores the change", () -> log(1).voters().isPresent());
    }

    /** One node loses power, and one starts. */
    private void replace(int crashing, int starting) {
        world.node(crashing).crash();
        world.node(starting).ensureRunning();
    }

    private void call(int id, Consumer<Consensus> action) {
        world.node(id).call(quorum -> action.accept(member(id).consensus()));
    }

    private void awaitCommitted(int index) {
        world.await("entry " + index + " is committed", () -> committed().index() >= index);
    }

    private LogPrefix committed() {
        return world.rules().committed();
    }

    private WatchedMember member(int id) {
        return world.node(id).member();
    }

    private LogPrefix log(int id) {
        return member(id).log();
    }
}
