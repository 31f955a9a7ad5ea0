package io.moldau.controller.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.HostPort;
import io.moldau.controller.store.StoreOp;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.quorum.Applied;
import io.moldau.protocol.message.quorum.Command;
import io.moldau.protocol.message.quorum.EngineBody;
import io.moldau.protocol.message.quorum.EngineChunk;
import io.moldau.protocol.message.quorum.EngineEntry;
import io.moldau.protocol.message.quorum.EngineMessage;
import io.moldau.protocol.message.quorum.EngineOperation;
import io.moldau.protocol.message.quorum.QuorumMessage;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Messages that no broker sends. After each, all brokers must serve the same tree, also after a restart. */
class ForgedMessageTest {

    private static final List<Integer> BROKERS = List.of(1, 2, 3, 4);
    private static final int OBSERVER = 4;
    private static final byte[] GARBAGE = {0, 1, 2};
    private static final Member STRANGER = new Member(9, new Uuid(9, 9), new HostPort("broker", 9));

    private final QuorumScene scene = new QuorumScene();
    private final QuorumStatus status;
    private final Members members;
    private final Member leader;
    private final Member follower;

    ForgedMessageTest() {
        scene.start(1, 2, 3, OBSERVER);
        scene.commit(OBSERVER, StoreOp.create("/n", StoreOp.NO_DATA));
        status = scene.ask(OBSERVER, QuorumAdmin::describe);
        members = new Members(
                0, status.voters().stream().map(QuorumStatus.Progress::member).toList(), List.of());
        leader = members.voters().get(status.leaderId() - 1);
        follower = members.voters().get(status.leaderId() % 3);
    }

    @AfterEach
    void theQuorumIsUnharmed() {
        scene.passASnapshot(OBSERVER);
        BROKERS.forEach(id -> assertThat(scene.version(id, "/n")).isZero());
        BROKERS.forEach(scene::kill);
        scene.start(1, 2, 3, OBSERVER);
        BROKERS.forEach(id -> assertThat(scene.version(id, "/n")).isZero());
        assertThat(scene.ask(1, QuorumAdmin::describe).observers()).hasSize(1);
    }

    /** The refusal names the path, and is part of every snapshot. */
    @Test
    void aPathAtTheLimitOfAString() {
        propose(new StoreOp.Delete("/".repeat(Short.MAX_VALUE), 0));
    }

    /** The followers may refuse a request of that size, and nothing after it would be committed. */
    @Test
    void aCommandAboveTheLimit() {
        propose(StoreOp.set("/n", new byte[SessionRequests.MAX_BYTES], 0));
    }

    @Test
    void anEntryThatIsNoCommand() {
        append(status.term(), status.commitIndex() + 1, GARBAGE);
    }

    @Test
    void anEntryInThePlaceOfACommittedOne() {
        append(status.term() + 1, 1, new byte[0]);
        scene.scheduler.advance(5_000);

        assertThat(scene.quorum(OBSERVER).view().term()).isEqualTo(status.term());
    }

    @Test
    void aTermThatNoOtherCanFollow() {
        append(Integer.MAX_VALUE, status.commitIndex() + 1, new byte[0]);
    }

    @Test
    void anAcknowledgementBeyondTheLog() {
        toEngine(follower, leader, status.term(), new EngineBody.AppendSuccess(1_000_000, 0, 0));
    }

    @Test
    void aSnapshotThatIsNoState() {
        toEngine(
                leader,
                follower,
                status.term(),
                new EngineBody.Install(
                        1_000, status.term(), members.data(), 1, new EngineChunk.Present(0, GARBAGE), true, 0, 0));
    }

    @Test
    void garbageForAnObserver() {
        long index = status.commitIndex();
        for (QuorumMessage message : List.of(
                new QuorumMessage.Snapshot(1_000, List.of()),
                new QuorumMessage.Snapshot(1_000, List.of(GARBAGE)),
                new QuorumMessage.Entries(index, List.of(new Applied(index + 1, GARBAGE))))) {
            assertThat(send(quorumId(), leader, OBSERVER, message)).isEqualTo(ErrorCode.INVALID_REQUEST);
        }
    }

    @Test
    void membersWithoutAVoter() {
        send(quorumId(), leader, follower.id(), announcement(members, new Members(1_000, List.of(), List.of()), false));
    }

    @Test
    void aBrokerOutsideOfTheQuorumNamesItsMembers() {
        send(
                Uuid.ZERO,
                STRANGER,
                follower.id(),
                announcement(members, new Members(1_000, List.of(STRANGER), List.of()), false));
    }

    @Test
    void aBrokerOutsideOfTheQuorumClaimsToLead() {
        send(Uuid.ZERO, STRANGER, OBSERVER, announcement(Members.NONE, Members.NONE, true));

        assertThat(scene.quorum(OBSERVER).view().leaderId()).isEqualTo(leader.id());
    }

    @Test
    void aHostThatWouldForgeALogLine() {
        Member forger = new Member(9, Uuid.ZERO, new HostPort("a\nERROR", 9));

        assertThat(send(quorumId(), forger, 1, new QuorumMessage.Describe(0))).isEqualTo(ErrorCode.INVALID_REQUEST);
    }

    private QuorumMessage announcement(Members first, Members committed, boolean leads) {
        return new QuorumMessage.Announce(first.data(), committed.data(), status.term() + 1, leads, false, List.of());
    }

    private void propose(StoreOp op) {
        Command commit = Commands.commit(scene.store(follower.id()).sessionId(), 1, List.of(List.of(op)));
        send(quorumId(), follower, leader.id(), new QuorumMessage.Propose(commit));
    }

    /** Sends the follower one entry, as committed. */
    private void append(int term, long index, byte[] command) {
        List<EngineEntry> entries = List.of(new EngineEntry(index, term, new EngineOperation.Apply(command)));
        toEngine(
                leader,
                follower,
                term,
                new EngineBody.Append(status.term(), status.commitIndex(), index, 0, 0, entries));
    }

    private void toEngine(Member from, Member to, int term, EngineBody body) {
        send(
                quorumId(),
                from,
                to.id(),
                new QuorumMessage.Engine(to.directoryId(), Codec.encode(new EngineMessage(term, body))));
    }

    private Uuid quorumId() {
        return members.voters().get(0).directoryId();
    }

    private ErrorCode send(Uuid quorumId, Member from, int to, QuorumMessage message) {
        byte[] bytes = new Envelope(quorumId, from, message).encode();
        return scene.answer(done -> done.accept(scene.quorum(to).receive(bytes)));
    }
}
