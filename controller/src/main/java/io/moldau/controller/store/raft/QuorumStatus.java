package io.moldau.controller.store.raft;

import io.moldau.protocol.message.quorum.ProgressData;
import io.moldau.protocol.message.quorum.StatusData;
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
        private static Progress of(ProgressData data) {
            return new Progress(Member.of(data.member()), data.matchIndex(), data.silentMs());
        }

        private ProgressData data() {
            return new ProgressData(member.data(), matchIndex, silentMs);
        }
    }

    static QuorumStatus of(StatusData data) {
        return new QuorumStatus(
                data.leaderId(),
                data.term(),
                data.commitIndex(),
                Codec.map(data.voters(), Progress::of),
                Codec.map(data.observers(), Progress::of));
    }

    StatusData data() {
        return new StatusData(
                leaderId, term, commitIndex, Codec.map(voters, Progress::data), Codec.map(observers, Progress::data));
    }
}
