package io.moldau.controller.store.raft;

import io.moldau.protocol.wire.WireReader;
import io.moldau.protocol.wire.WireWriter;
import java.util.List;

/**
 * The quorum as its leader sees it.
 *
 * @param observers the brokers that copy the state and do not vote
 */
public record QuorumStatus(int leaderId, int term, long commitIndex, List<Progress> voters, List<Progress> observers) {
    /**
     * How far one broker has copied the log.
     *
     * @param silentMs since the leader last heard of it; −1 if it has not lately
     */
    public record Progress(Member member, long matchIndex, long silentMs) {
        static Progress read(WireReader in) {
            return new Progress(Member.read(in), in.readInt64(), in.readInt64());
        }

        void write(WireWriter out) {
            member.write(out);
            out.writeInt64(matchIndex);
            out.writeInt64(silentMs);
        }
    }

    static QuorumStatus read(WireReader in) {
        return new QuorumStatus(
                in.readInt32(),
                in.readInt32(),
                in.readInt64(),
                Codec.list(in, Progress::read),
                Codec.list(in, Progress::read));
    }

    void write(WireWriter out) {
        out.writeInt32(leaderId);
        out.writeInt32(term);
        out.writeInt64(commitIndex);
        out.writeList(voters, Progress::write);
        out.writeList(observers, Progress::write);
    }
}
