package io.moldau.controller.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.HostPort;
import io.moldau.controller.store.StoreOp;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.wire.Uuid;
import io.moldau.protocol.wire.WireWriter;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Messages that no broker sends. After each, all brokers must serve the same tree, also after a restart. */
class ForgedMessageTest {

    private static final List<Integer> BROKERS = List.of(1, 2, 3, 4);
    private static final int OBSERVER = 4;
    private static final byte[] GARBAGE = {0, 1, 2};
    private static final Member STRANGER = new Member(9, new Uuid(9, 9), new HostPort("broker", 9));
    private static final byte APPEND = 4;
    private static final byte APPEND_SUCCESS = 5;
    private static final byte SNAPSHOT = 7;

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
        toEngine(
                follower,
                leader,
                status.term(),
                APPEND_SUCCESS,
                out -> LongStream.of(1_000_000, 0, 0).forEach(out::writeInt64));
    }

    @Test
    void aSnapshotThatIsNoState() {
        toEngine(leader, follower, status.term(), SNAPSHOT, out -> {
            out.writeInt64(1_000);
            out.writeInt32(status.term());
            members.write(out);
            out.writeInt32(1);
            out.writeBool(true);
            out.writeInt32(0);
            out.writeBytes(GARBAGE);
            out.writeBool(true);
            LongStream.of(0, 0).forEach(out::writeInt64);
        });
    }

    @Test
    void garbageForAnObserver() {
        long index = status.commitIndex();
        for (QuorumMessage message : List.of(
                new QuorumMessage.Snapshot(1_000, List.of()),
                new QuorumMessage.Snapshot(1_000, List.of(GARBAGE)),
                new QuorumMessage.Entries(index, List.of(new StoreState.Applied(index + 1, GARBAGE))))) {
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
        return new QuorumMessage.Announce(first, committed, status.term() + 1, leads, false, List.of());
    }

    private void propose(StoreOp op) {
        Command commit = new Command.Commit(scene.store(follower.id()).sessionId(), 1, List.of(List.of(op)));
        send(quorumId(), follower, leader.id(), new QuorumMessage.Propose(commit));
    }

    /** Sends the follower one entry, as committed. */
    private void append(int term, long index, byte[] command) {
        toEngine(leader, follower, term, APPEND, out -> {
            out.writeInt32(status.term());
            LongStream.of(status.commitIndex(), index, 0, 0).forEach(out::writeInt64);
            out.writeInt32(1);
            out.writeInt64(index);
            out.writeInt32(term);
            out.writeBool(true);
            out.writeBytes(command);
        });
    }

    private void toEngine(Member from, Member to, int term, byte type, Consumer<WireWriter> fields) {
        send(quorumId(), from, to.id(), new QuorumMessage.Engine(to.directoryId(), Codec.encode(out -> {
            out.writeInt32(term);
            out.writeInt8(type);
            fields.accept(out);
        })));
    }

    private Uuid quorumId() {
        return members.voters().get(0).directoryId();
    }

    private ErrorCode send(Uuid quorumId, Member from, int to, QuorumMessage message) {
        byte[] bytes = new Envelope(quorumId, from, message).encode();
        return scene.answer(done -> done.accept(scene.quorum(to).receive(bytes)));
    }
}
