package io.moldau.controller.store.raft;

import io.moldau.controller.store.OpResult;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreError;
import io.moldau.protocol.message.quorum.Applied;
import io.moldau.protocol.message.quorum.Command;
import io.moldau.protocol.message.quorum.OutcomeData;
import io.moldau.protocol.message.quorum.ResultData;
import io.moldau.protocol.message.quorum.SessionData;
import io.moldau.protocol.message.quorum.SnapshotHeader;
import io.moldau.protocol.message.quorum.TimedCommand;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The replicated state machine: the tree and the sessions. Every broker has a copy, on the store's loop. */
final class StoreState implements Consensus.StateMachine {
    /** Bounds the recent entries; an observer that needs older ones gets a snapshot. */
    private static final int MAX_RECENT_BYTES = 4 * 1024 * 1024;

    /**
     * A live session.
     *
     * @param sequence of its last commit
     * @param outcomes of that commit; part of the state, because the owner may learn of the commit from a snapshot
     */
    record Session(long id, Command.Open opened, long sequence, List<Outcome<List<OpResult>>> outcomes) {
        Member owner() {
            return Member.of(opened.owner());
        }

        private byte[] encode() {
            return Codec.encode(new SessionData(id, opened, sequence, Codec.map(outcomes, Session::data)));
        }

        private static Session decode(byte[] bytes) {
            SessionData data = Codec.decode(bytes, SessionData::read);
            Codec.require(data.opened() instanceof Command.Open, "a session without its beginning");
            Commands.check(data.opened());
            return new Session(
                    data.id(),
                    (Command.Open) data.opened(),
                    data.sequence(),
                    Codec.map(data.outcomes(), Session::outcome));
        }

        private static OutcomeData data(Outcome<List<OpResult>> outcome) {
            return outcome instanceof Outcome.Refused<?> refused
                    ? new OutcomeData.Refused(refused.reason().name(), refused.detail())
                    : new OutcomeData.Done(
                            Codec.map(outcome.value(), each -> new ResultData(each.path(), each.version())));
        }

        private static Outcome<List<OpResult>> outcome(OutcomeData data) {
            return data instanceof OutcomeData.Refused refused
                    ? Outcome.refused(Codec.constant(refused.reason(), StoreError.class), refused.detail())
                    : Outcome.done(Codec.map(
                            ((OutcomeData.Done) data).results(), each -> new OpResult(each.path(), each.version())));
        }
    }

    private final int chunkBytes;
    private final int maxRecent;
    private final Runnable onChange;
    private final Watches watches = new Watches();
    private final Map<Long, Session> sessions = new TreeMap<>();
    /** By the index of the command before. */
    private final TreeMap<Long, Applied> recent = new TreeMap<>();

    private long recentBytes;
    private Tree tree = new Tree(watches, 0);
    private long index;

    /** @param onChange runs inside the engine, and must only post a task */
    StoreState(int chunkBytes, int maxRecent, Runnable onChange) {
        this.chunkBytes = chunkBytes;
        this.maxRecent = maxRecent;
        this.onChange = onChange;
    }

    /** The entry for a command, with the leader's time: applying it reads no clock. */
    static byte[] entry(Command command, long wallMs) {
        return Codec.encode(new TimedCommand(wallMs, command));
    }

    private static TimedCommand decode(byte[] entry) {
        TimedCommand timed = Codec.decode(entry, TimedCommand::read);
        Commands.check(timed.command());
        return timed;
    }

    /** Of the last applied command. It goes back when an observer becomes a learner and starts again from the log. */
    long index() {
        return index;
    }

    Tree tree() {
        return tree;
    }

    Watches watches() {
        return watches;
    }

    Collection<Session> sessions() {
        return sessions.values();
    }

    @Nullable
    Session session(long id) {
        return sessions.get(id);
    }

    /** What a copy at an earlier {@link #index} lacks; empty if that is not kept any more. */
    List<Applied> since(long earlier) {
        return recent.containsKey(earlier) ? List.copyOf(recent.tailMap(earlier).values()) : List.of();
    }

    @Override
    public void apply(long at, byte[] entry) {
        TimedCommand timed = decode(entry);
        if (timed.command() instanceof Command.Commit commit) {
            commit(commit, timed.wallMs());
        } else if (timed.command() instanceof Command.Close close) {
            sessions.remove(close.sessionId());
            tree.deleteEphemeralNodes(close.sessionId());
        } else if (timed.command() instanceof Command.Open open
                && openedBy(open).isEmpty()) {
            sessions.put(at, new Session(at, open, 0, List.of()));
        }
        recent.put(index, new Applied(at, entry));
        recentBytes += entry.length;
        while (recentBytes > MAX_RECENT_BYTES || recent.size() > maxRecent) {
            recentBytes -= recent.pollFirstEntry().getValue().entry().length;
        }
        index = at;
        onChange.run();
    }

    Optional<Session> openedBy(Command.Open open) {
        return sessions().stream()
                .filter(session -> session.opened().equals(open))
                .findFirst();
    }

    private void commit(Command.Commit commit, long wallMs) {
        Session session = sessions.get(commit.sessionId());
        if (session != null && commit.sequence() == session.sequence() + 1) {
            List<Outcome<List<OpResult>>> outcomes = new ArrayList<>();
            Commands.transactions(commit).forEach(ops -> outcomes.add(tree.commit(ops, session.id(), wallMs)));
            sessions.put(session.id(), new Session(session.id(), session.opened(), commit.sequence(), outcomes));
        }
    }

    @Override
    public List<byte[]> snapshot() {
        return snapshot(index, tree, List.copyOf(sessions()), chunkBytes);
    }

    static List<byte[]> snapshot(long index, Tree tree, List<Session> sessions, int chunkBytes) {
        List<byte[]> chunks = new ArrayList<>();
        chunks.add(Codec.encode(new SnapshotHeader(index, tree.czxid(), Codec.map(sessions, Session::encode))));
        chunks.addAll(tree.chunks(chunkBytes));
        return chunks;
    }

    @Override
    public void restore(List<byte[]> chunks) {
        clear();
        SnapshotHeader header = Codec.decode(chunks.get(0), SnapshotHeader::read);
        index = header.index();
        tree = new Tree(watches, header.czxid());
        Codec.map(header.sessions(), Session::decode).forEach(session -> sessions.put(session.id(), session));
        chunks.subList(1, chunks.size()).forEach(tree::load);
    }

    @Override
    public void checkCommand(byte[] entry) {
        decode(entry);
    }

    @Override
    public void checkChunk(int number, byte[] chunk) {
        if (number == 0) {
            Codec.decode(chunk, SnapshotHeader::read).sessions().forEach(Session::decode);
        } else {
            new Tree(new Watches(), 0).load(chunk);
        }
    }

    /** Returns to the state before the first entry. */
    void clear() {
        index = 0;
        tree = new Tree(watches, 0);
        sessions.clear();
        recent.clear();
        recentBytes = 0;
        watches.onRestore();
        onChange.run();
    }
}
