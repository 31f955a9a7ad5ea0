package io.moldau.controller.store.raft;

import io.moldau.controller.store.StoreOp;
import io.moldau.protocol.wire.WireReader;
import io.moldau.protocol.wire.WireWriter;
import java.util.List;

/** A change of the {@link StoreState}. The log may have a command twice, because proposers repeat themselves. */
sealed interface Command {
    byte OPEN = 0;
    byte CLOSE = 1;
    byte COMMIT = 2;

    void write(WireWriter out);

    static Command read(WireReader in) {
        byte type = in.readInt8();
        return switch (type) {
            case OPEN -> new Open(Member.read(in), in.readInt64(), in.readInt32());
            case CLOSE -> new Close(in.readInt64());
            case COMMIT -> Commit.read(in);
            default -> throw Codec.unknown("command", type);
        };
    }

    /**
     * Begins a session, whose id is the index of this entry.
     *
     * @param nonce by which the owner recognises the session
     */
    record Open(Member owner, long nonce, int timeoutMs) implements Command {
        @Override
        public void write(WireWriter out) {
            out.writeInt8(OPEN);
            owner.write(out);
            out.writeInt64(nonce);
            out.writeInt32(timeoutMs);
        }
    }

    /** Ends a session and deletes its ephemeral nodes. */
    record Close(long sessionId) implements Command {
        @Override
        public void write(WireWriter out) {
            out.writeInt8(CLOSE);
            out.writeInt64(sessionId);
        }
    }

    /**
     * Runs transactions in their order; each succeeds or fails alone.
     *
     * @param sequence counts the session's commits from 1; only the next one is applied (Raft, section 8)
     */
    record Commit(long sessionId, long sequence, List<List<StoreOp>> transactions) implements Command {
        private static final byte CREATE = 0;
        private static final byte SET_DATA = 1;
        private static final byte DELETE = 2;
        private static final byte CHECK = 3;
        private static final byte RAISE_CZXID = 4;

        @Override
        public void write(WireWriter out) {
            out.writeInt8(COMMIT);
            out.writeInt64(sessionId);
            out.writeInt64(sequence);
            out.writeList(transactions, (ops, list) -> list.writeList(ops, Commit::writeOp));
        }

        /** A larger command might be appended, and then fit into no request or no snapshot. */
        private static Commit read(WireReader in) {
            Commit commit =
                    new Commit(in.readInt64(), in.readInt64(), Codec.list(in, ops -> Codec.list(ops, Commit::readOp)));
            long bytes = commit.transactions.stream()
                    .flatMap(List::stream)
                    .mapToLong(StoreOp::sizeBytes)
                    .sum();
            Codec.require(
                    bytes <= SessionRequests.MAX_BYTES && commit.transactions.size() <= SessionRequests.MAX_OPS,
                    "too large a command");
            return commit;
        }

        private static void writeOp(StoreOp op, WireWriter out) {
            out.writeCompactString(op.path());
            if (op instanceof StoreOp.Create create) {
                out.writeInt8(CREATE);
                out.writeBytes(create.data());
                out.writeCompactString(create.lifetime().name());
            } else if (op instanceof StoreOp.SetData set) {
                out.writeInt8(SET_DATA);
                out.writeBytes(set.data());
                out.writeInt32(set.expectedVersion());
            } else if (op instanceof StoreOp.Delete delete) {
                out.writeInt8(DELETE);
                out.writeInt32(delete.expectedVersion());
            } else if (op instanceof StoreOp.Check check) {
                out.writeInt8(CHECK);
                out.writeInt32(check.expectedVersion());
            } else {
                out.writeInt8(RAISE_CZXID);
                out.writeInt64(((StoreOp.RaiseCzxid) op).floor());
            }
        }

        private static StoreOp readOp(WireReader in) {
            String path = Codec.string(in);
            Codec.require(path.length() <= RaftMetadataStore.MAX_PATH_LENGTH, "too long a path");
            byte type = in.readInt8();
            return switch (type) {
                case CREATE -> new StoreOp.Create(path, Codec.bytes(in), Codec.constant(in, StoreOp.Lifetime.class));
                case SET_DATA -> new StoreOp.SetData(path, Codec.bytes(in), in.readInt32());
                case DELETE -> new StoreOp.Delete(path, in.readInt32());
                case CHECK -> new StoreOp.Check(path, in.readInt32());
                case RAISE_CZXID -> new StoreOp.RaiseCzxid(path, in.readInt64());
                default -> throw Codec.unknown("operation", type);
            };
        }
    }
}
