package io.moldau.controller.store.raft;

import io.moldau.protocol.wire.Uuid;
import io.moldau.protocol.wire.WireReader;
import io.moldau.protocol.wire.WireWriter;
import java.util.List;
import java.util.Map;

/** What brokers tell each other about the quorum. Any message may be lost, late or doubled; senders repeat them. */
@SuppressWarnings("ArrayRecordComponent") // messages are carried, never compared
sealed interface QuorumMessage {
    byte ANNOUNCE = 0;
    byte ENGINE = 1;
    byte PROPOSE = 2;
    byte HEARTBEAT = 3;
    byte READ_INDEX = 4;
    byte FETCH = 5;
    byte ENTRIES = 6;
    byte SNAPSHOT = 7;
    byte DESCRIBE = 8;
    byte DESCRIPTION = 9;
    byte CHANGE_MEMBERS = 10;
    byte KNOWN_MARKS = 11;

    void write(WireWriter out);

    static QuorumMessage read(WireReader in) {
        byte type = in.readInt8();
        return switch (type) {
            case ANNOUNCE -> Announce.read(in);
            case ENGINE -> new Engine(in.readUuid(), Codec.bytes(in));
            case PROPOSE -> new Propose(Command.read(in));
            case HEARTBEAT -> new Heartbeat(in.readInt64(), in.readInt64());
            case READ_INDEX -> new ReadIndex(new Heartbeat(in.readInt64(), in.readInt64()), in.readInt64());
            case FETCH -> new Fetch(in.readInt64());
            case ENTRIES ->
                new Entries(
                        in.readInt64(),
                        Codec.list(in, each -> new StoreState.Applied(each.readInt64(), Codec.bytes(each))));
            case SNAPSHOT -> new Snapshot(in.readInt64(), Codec.list(in, Codec::bytes));
            case DESCRIBE -> new Describe(in.readInt64());
            case DESCRIPTION -> new Description(in.readInt64(), Members.read(in), QuorumStatus.read(in));
            case CHANGE_MEMBERS ->
                new ChangeMembers(in.readInt64(), Codec.constant(in, Consensus.Change.class), Member.read(in));
            case KNOWN_MARKS -> new KnownMarks(Codec.list(in, each -> Map.entry(each.readUuid(), Mark.read(each))));
            default -> throw Codec.unknown("message", type);
        };
    }

    /**
     * What the sender knows of the first and of the committed members, and whether it leads.
     *
     * @param term of the leader that the sender is or hears; 0 without one
     * @param configuredVoters the ids in its {@code quorum.voters}, ascending; none if no empty quorum may form with it
     */
    record Announce(
            Members first, Members members, int term, boolean leads, boolean wantsReply, List<Integer> configuredVoters)
            implements QuorumMessage {

        private static Announce read(WireReader in) {
            return new Announce(
                    Members.read(in),
                    Members.read(in),
                    in.readInt32(),
                    in.readBool(),
                    in.readBool(),
                    Codec.list(in, WireReader::readInt32));
        }

        @Override
        public void write(WireWriter out) {
            out.writeInt8(ANNOUNCE);
            first.write(out);
            members.write(out);
            out.writeInt32(term);
            out.writeBool(leads);
            out.writeBool(wantsReply);
            out.writeList(configuredVoters, (id, each) -> each.writeInt32(id));
        }
    }

    /** The highest marks that the sender knows, by directory id. The preface of an {@link Announce}. */
    record KnownMarks(List<Map.Entry<Uuid, Mark>> marks) implements QuorumMessage {
        @Override
        public void write(WireWriter out) {
            out.writeInt8(KNOWN_MARKS);
            out.writeList(marks, (known, each) -> {
                each.writeUuid(known.getKey());
                known.getValue().write(each);
            });
        }
    }

    /** A message for the {@link Consensus} of the member with this directory id, and of no successor. */
    record Engine(Uuid directoryId, byte[] bytes) implements QuorumMessage {
        @Override
        public void write(WireWriter out) {
            out.writeInt8(ENGINE);
            out.writeUuid(directoryId);
            out.writeBytes(bytes);
        }
    }

    /** Asks the leader to append a command. There is no reply: the sender sees the result in its own state. */
    record Propose(Command command) implements QuorumMessage {
        @Override
        public void write(WireWriter out) {
            out.writeInt8(PROPOSE);
            command.write(out);
        }
    }

    /** Renews the lease of a session, and asks the leader for a {@link ReadIndex}. */
    record Heartbeat(long sessionId, long round) implements QuorumMessage {
        @Override
        public void write(WireWriter out) {
            out.writeInt8(HEARTBEAT);
            out.writeInt64(sessionId);
            out.writeInt64(round);
        }
    }

    /** A state at this index has all that was committed before the heartbeat. */
    record ReadIndex(Heartbeat answered, long index) implements QuorumMessage {
        @Override
        public void write(WireWriter out) {
            out.writeInt8(READ_INDEX);
            out.writeInt64(answered.sessionId());
            out.writeInt64(answered.round());
            out.writeInt64(index);
        }
    }

    /** An observer asks for what follows the index of its state, as soon as there is something. */
    record Fetch(long index) implements QuorumMessage {
        @Override
        public void write(WireWriter out) {
            out.writeInt8(FETCH);
            out.writeInt64(index);
        }
    }

    /** The committed commands after an index. */
    record Entries(long after, List<StoreState.Applied> entries) implements QuorumMessage {
        @Override
        public void write(WireWriter out) {
            out.writeInt8(ENTRIES);
            out.writeInt64(after);
            out.writeList(entries, (applied, each) -> {
                each.writeInt64(applied.index());
                each.writeBytes(applied.entry());
            });
        }
    }

    /** The whole state, for an observer that is far behind. */
    record Snapshot(long index, List<byte[]> chunks) implements QuorumMessage {
        @Override
        public void write(WireWriter out) {
            out.writeInt8(SNAPSHOT);
            out.writeInt64(index);
            out.writeList(chunks, (chunk, each) -> each.writeBytes(chunk));
        }
    }

    /** Asks the leader for a {@link Description}. */
    record Describe(long nonce) implements QuorumMessage {
        @Override
        public void write(WireWriter out) {
            out.writeInt8(DESCRIBE);
            out.writeInt64(nonce);
        }
    }

    /** The reply to {@link Describe}. */
    record Description(long nonce, Members members, QuorumStatus status) implements QuorumMessage {
        @Override
        public void write(WireWriter out) {
            out.writeInt8(DESCRIPTION);
            out.writeInt64(nonce);
            members.write(out);
            status.write(out);
        }
    }

    /** Asks the leader for one change, provided that the members are still those of this index. */
    record ChangeMembers(long membersIndex, Consensus.Change change, Member member) implements QuorumMessage {
        @Override
        public void write(WireWriter out) {
            out.writeInt8(CHANGE_MEMBERS);
            out.writeInt64(membersIndex);
            out.writeCompactString(change.name());
            member.write(out);
        }
    }
}
