package io.moldau.broker.control.quorum;

import io.moldau.controller.store.raft.RaftStorage.Change;
import io.moldau.controller.store.raft.RaftStorage.Entry;
import io.moldau.controller.store.raft.RaftStorage.Identity;
import io.moldau.controller.store.raft.RaftStorage.Snapshot;
import io.moldau.controller.store.raft.RaftStorage.Truncation;
import io.moldau.controller.store.raft.RaftStorage.Vote;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The bytes of changes: for each one its kind, then its components in order, big-endian; arrays follow their length.
 */
final class ChangeCodec {
    private static final byte IDENTITY = 1;
    private static final byte VOTE = 2;
    private static final byte ENTRY = 3;
    private static final byte TRUNCATION = 4;
    private static final byte SNAPSHOT = 5;

    private ChangeCodec() {}

    static byte[] encode(List<? extends Change> changes) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        for (Change change : changes) {
            write(change, out);
        }
        return bytes.toByteArray();
    }

    /** Reads the next change from bytes whose checksum is right. */
    static Change read(ByteBuffer in) throws IOException {
        byte kind = in.get();
        return switch (kind) {
            case IDENTITY -> new Identity(readArray(in));
            case VOTE -> new Vote(in.getInt(), in.getInt());
            case ENTRY -> new Entry(in.getLong(), in.getInt(), readArray(in));
            case TRUNCATION -> new Truncation(in.getLong());
            case SNAPSHOT -> new Snapshot(in.getLong(), in.getInt(), readArray(in), readArrays(in));
            default -> throw new IOException(QuorumLog.NAME + " holds a change of the unknown kind " + kind);
        };
    }

    private static void write(Change change, DataOutputStream out) throws IOException {
        if (change instanceof Identity identity) {
            out.writeByte(IDENTITY);
            writeArray(identity.data(), out);
        } else if (change instanceof Vote vote) {
            out.writeByte(VOTE);
            out.writeInt(vote.term());
            out.writeInt(vote.votedFor());
        } else if (change instanceof Entry entry) {
            out.writeByte(ENTRY);
            out.writeLong(entry.index());
            out.writeInt(entry.term());
            writeArray(entry.data(), out);
        } else if (change instanceof Truncation truncation) {
            out.writeByte(TRUNCATION);
            out.writeLong(truncation.fromIndex());
        } else {
            var snapshot = (Snapshot) change;
            out.writeByte(SNAPSHOT);
            out.writeLong(snapshot.index());
            out.writeInt(snapshot.term());
            writeArray(snapshot.members(), out);
            out.writeInt(snapshot.chunks().size());
            for (byte[] chunk : snapshot.chunks()) {
                writeArray(chunk, out);
            }
        }
    }

    private static void writeArray(byte[] array, DataOutputStream out) throws IOException {
        out.writeInt(array.length);
        out.write(array);
    }

    private static byte[] readArray(ByteBuffer in) {
        byte[] array = new byte[in.getInt()];
        in.get(array);
        return array;
    }

    private static List<byte[]> readArrays(ByteBuffer in) {
        List<byte[]> arrays = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            arrays.add(readArray(in));
        }
        return List.copyOf(arrays);
    }
}
