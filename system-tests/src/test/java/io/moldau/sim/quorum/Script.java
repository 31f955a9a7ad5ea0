package io.moldau.sim.quorum;

import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteRequest;
import io.moldau.controller.store.raft.microraft.EngineBytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Lets a story choose who stands for election and whom its messages reach. Responses always pass. */
final class Script implements Interference {
    /** A message that an engine has sent, whether or not it has passed. */
    record Sent(int from, int to, RaftMessage message) {}

    private final List<Sent> sent = new ArrayList<>();
    private Predicate<Sent> passes = request -> false;
    private long lastIndex = Long.MAX_VALUE;

    /** From now on only these requests arrive. */
    void pass(Predicate<Sent> requests) {
        passes = requests;
    }

    /**
     * From now on only the requests of one node arrive: those for votes at {@code voters}, the others at {@code
     * followers}.
     */
    void favour(int id, Set<Integer> voters, Set<Integer> followers) {
        pass(request ->
                request.from() == id && (asksForVote(request.message()) ? voters : followers).contains(request.to()));
    }

    /** From now on batches of entries end at this index. */
    void replicateUpTo(long index) {
        lastIndex = index;
    }

    <T extends RaftMessage> List<T> sent(int from, int to, Class<T> type) {
        return sent.stream()
                .filter(each -> each.from() == from && each.to() == to)
                .map(Sent::message)
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    @Override
    public @Nullable RaftMessage onSend(QuorumNode from, QuorumNode to, RaftMessage message) {
        var next = new Sent(from.id(), to.id(), message);
        sent.add(next);
        boolean isRequest = asksForVote(message)
                || message instanceof AppendEntriesRequest
                || message instanceof InstallSnapshotRequest;
        if (isRequest && !passes.test(next)) {
            return null;
        }
        return message instanceof AppendEntriesRequest append
                ? EngineBytes.copy(append)
                        .setLogEntries(append.getLogEntries().stream()
                                .filter(entry -> entry.getIndex() <= lastIndex)
                                .toList())
                        .build()
                : message;
    }

    private static boolean asksForVote(RaftMessage message) {
        return message instanceof PreVoteRequest || message instanceof VoteRequest;
    }
}
