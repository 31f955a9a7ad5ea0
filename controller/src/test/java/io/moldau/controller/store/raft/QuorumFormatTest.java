package io.moldau.controller.store.raft;

import static io.moldau.controller.store.raft.Version1.A;
import static io.moldau.controller.store.raft.Version1.B;
import static io.moldau.controller.store.raft.Version1.MEMBERS;
import static io.moldau.controller.store.raft.Version1.sample;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.controller.store.StoreOp;
import io.moldau.protocol.message.quorum.Applied;
import io.moldau.protocol.message.quorum.Command;
import io.moldau.protocol.message.quorum.MarkData;
import io.moldau.protocol.message.quorum.MemberData;
import io.moldau.protocol.message.quorum.MembersData;
import io.moldau.protocol.message.quorum.OpAction;
import io.moldau.protocol.message.quorum.OpData;
import io.moldau.protocol.message.quorum.ProgressData;
import io.moldau.protocol.message.quorum.QuorumMessage;
import io.moldau.protocol.message.quorum.StatusData;
import io.moldau.protocol.message.quorum.TimedCommand;
import io.moldau.protocol.message.quorum.TransactionData;
import io.moldau.protocol.wire.InvalidFrameException;
import io.moldau.protocol.wire.Uuid;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Brokers write the released bytes, and read those and version 2. */
class QuorumFormatTest {
    private static final Uuid QUORUM = A.directoryId();
    private static final byte[] DATA = {7, 8};
    private static final List<List<StoreOp>> TRANSACTIONS = List.of(
            List.of(
                    StoreOp.create("/a", DATA),
                    StoreOp.createEphemeral("/e", DATA),
                    new StoreOp.Create("/s", DATA, StoreOp.Lifetime.PERSISTENT_SEQUENTIAL),
                    StoreOp.set("/a", DATA, 0),
                    new StoreOp.Check("/a", 1),
                    new StoreOp.RaiseCzxid("/a", 99)),
            List.of(new StoreOp.Delete("/b", 3)));
    private static final Command.Commit COMMIT = Commands.commit(1, 1, TRANSACTIONS);
    private static final List<byte[]> CHUNKS = List.of(sample("chunk0"), sample("chunk1"), sample("chunk2"));
    private static final QuorumStatus STATUS = new QuorumStatus(
            1, 6, 29, List.of(new QuorumStatus.Progress(A, 30, 31)), List.of(new QuorumStatus.Progress(B, 32, -1)));

    private final StoreState state = new StoreState(64, 1, () -> {});

    static Stream<QuorumMessage> messages() {
        return Stream.of(
                new QuorumMessage.Announce(
                        new Members(0, List.of(A), List.of()).data(), MEMBERS.data(), 6, true, false, List.of(1, 2)),
                new QuorumMessage.Engine(B.directoryId(), DATA),
                new QuorumMessage.Propose(COMMIT),
                new QuorumMessage.Heartbeat(21, 22),
                new QuorumMessage.ReadIndex(21, 22, 23),
                new QuorumMessage.Fetch(24),
                new QuorumMessage.Entries(25, List.of(new Applied(26, sample("Close")))),
                new QuorumMessage.Snapshot(27, CHUNKS),
                new QuorumMessage.Describe(28),
                new QuorumMessage.Description(28, MEMBERS.data(), STATUS.data()),
                new QuorumMessage.ChangeMembers(5, Consensus.Change.PROMOTE.name(), B.data()),
                new QuorumMessage.KnownMarks(List.of(new MarkData(QUORUM, 6, 33))));
    }

    static Stream<Command> commands() {
        return Stream.of(new Command.Open(B.data(), 11, 6000), new Command.Close(12), COMMIT);
    }

    @ParameterizedTest
    @MethodSource("messages")
    void aMessageHasTheReleasedBytes(QuorumMessage message) {
        byte[] released = sample(message.getClass().getSimpleName());
        Envelope envelope = new Envelope(QUORUM, A, message);

        assertThat(envelope.encode()).isEqualTo(released);
        assertThat(Envelope.decode(released, state)).usingRecursiveComparison().isEqualTo(envelope);
        Version1.assertRefusesDamage(released, bytes -> Envelope.decode(bytes, state));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void aCommandHasTheReleasedBytes(Command command) {
        byte[] released = sample(command.getClass().getSimpleName());

        assertThat(StoreState.entry(command, 13)).isEqualTo(released);
        assertThat(Codec.decode(released, TimedCommand::read)).isEqualTo(new TimedCommand(13, command));
        Version1.assertRefusesDamage(released, state::checkCommand);
    }

    @Test
    void conversionsLoseNothing() {
        assertThat(Commands.transactions(COMMIT)).usingRecursiveComparison().isEqualTo(TRANSACTIONS);
        assertThat(QuorumStatus.of(STATUS.data())).usingRecursiveComparison().isEqualTo(STATUS);
    }

    /** A member may get the chunks of one snapshot from leaders of different releases. */
    @Test
    void aSnapshotHasTheReleasedChunks() {
        state.apply(1, sample("Open"));
        state.apply(2, sample("Commit"));
        assertThat(state.snapshot()).containsExactlyElementsOf(CHUNKS);

        state.restore(CHUNKS);
        assertThat(state.snapshot()).containsExactlyElementsOf(CHUNKS);
        Version1.assertRefusesDamage(CHUNKS.get(0), bytes -> state.checkChunk(0, bytes));
    }

    @Test
    void membersHaveTheReleasedBytes() {
        Membership membership = new Membership(QUORUM, Members.NONE, MEMBERS);

        assertThat(membership.encode()).isEqualTo(sample("membership"));
        assertThat(Membership.decode(sample("membership")))
                .usingRecursiveComparison()
                .isEqualTo(membership);
        assertThat(Codec.encode(MEMBERS.data())).isEqualTo(sample("members"));
    }

    static Stream<QuorumMessage> invalidMessages() {
        MemberData negative = new MemberData(-1, QUORUM, "a", 1);
        MembersData noVoters = new MembersData(1, List.of(), List.of());
        StatusData ofNegative = new StatusData(1, 1, 1, List.of(new ProgressData(negative, 0, 0)), List.of());
        TransactionData noLifetime = new TransactionData(List.of(new OpData("/a", new OpAction.Create(DATA, "LONG"))));
        return Stream.of(
                new QuorumMessage.Announce(MEMBERS.data(), noVoters, 1, false, false, List.of()),
                new QuorumMessage.Propose(new Command.Open(negative, 1, 1)),
                new QuorumMessage.Propose(new Command.Commit(1, 1, List.of(noLifetime))),
                new QuorumMessage.Description(1, noVoters, STATUS.data()),
                new QuorumMessage.Description(1, MEMBERS.data(), ofNegative),
                new QuorumMessage.ChangeMembers(1, "DEMOTE", B.data()),
                new QuorumMessage.ChangeMembers(1, "PROMOTE", negative));
    }

    @ParameterizedTest
    @MethodSource("invalidMessages")
    void anInvalidValueIsRefusedOnArrival(QuorumMessage message) {
        byte[] bytes = new Envelope(QUORUM, A, message).encode();

        assertThatThrownBy(() -> Envelope.decode(bytes, state)).isInstanceOf(InvalidFrameException.class);
    }

    @Test
    void version2IsReadWithoutItsUnknownFieldsAndVersion3IsRefused() {
        String quorum = "00000000000000010000000000000002";
        String unknownTag = "01" + "07" + "02" + "abcd";
        String from = "00000001" + quorum + "0261" + "2384" + unknownTag;
        String fetch = "05" + "0000000000000018" + unknownTag;
        byte[] later = HexFormat.of().parseHex("01" + quorum + from + fetch + unknownTag);

        assertThat(Envelope.decode(later, state).encode()).isEqualTo(sample("Fetch"));

        later[0]++;
        assertThatThrownBy(() -> Envelope.decode(later, state))
                .isInstanceOf(InvalidFrameException.class)
                .hasMessageContaining("unknown version");
    }
}
