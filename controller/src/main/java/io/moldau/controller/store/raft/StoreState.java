package io.moldau.controller.store.raft;

import io.moldau.controller.store.OpResult;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreError;
import io.moldau.protocol.wire.WireReader;
import io.moldau.protocol.wire.WireWriter;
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
        private void write(WireWriter out) {
            out.writeInt64(id);
            opened.write(out);
            out.writeInt64(sequence);
            out.writeList(outcomes, Session::writeOutcome);
        }

        private static Session read(WireReader in) {
            long id = in.readInt64();
            Command opened = Command.read(in);
            Codec.require(opened instanceof Command.Open, "a session without its beginning");
            return new Session(id, (Command.Open) opened, in.readInt64(), Codec.list(in, Session::readOutcome));
        }

        private static void writeOutcome(Outcome<List<OpResult>> outcome, WireWriter out) {
            out.writeBool(outcome.isDone());
            if (outcome instanceof Outcome.Refused<?> refused) {
                out.writeCompactString(refused.reason().name());
                out.writeCompactString(refused.detail());
            } else {
                out.writeList(outcome.value(), (result, each) -> {
                    each.writeCompactString(result.path());
                    each.writeInt32(result.version());
                });
            }
        }

        private static Outcome<List<OpResult>> readOutcome(WireReader in) {
            return in.readBool()
                    ? Outcome.done(Codec.list(in, each -> new OpResult(Codec.string(each), each.readInt32())))
                    : Outcome.refused(Codec.constant(in, StoreError.class), Codec.string(in));
        }
    }

    /** The first chunk of a snapshot. */
    private record Header(long index, long czxid, List<Session> sessions) {

        static Header decode(byte[] chunk) {
            return Codec.decode(
                    chunk,
                    in -> new Header(
                            in.readInt64(),
                            in.readInt64(),
                            Codec.list(in, each -> Codec.decode(Codec.bytes(each), Session::read))));
        }

        byte[] encode() {
            return Codec.encode(out -> {
                out.writeInt64(index);
                out.writeInt64(czxid);
                out.writeList(sessions, (session, each) -> each.writeBytes(Codec.encode(session::write)));
            });
        }
    }

    /** A committed entry with a command. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Applied(long index, byte[] entry) {}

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
        return Codec.encode(out -> {
            out.writeInt64(wallMs);
            command.write(out);
        });
    }

    private static Map.Entry<Long, Command> decode(byte[] entry) {
        return Codec.decode(entry, in -> Map.entry(in.readInt64(), Command.read(in)));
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
        Map.Entry<Long, Command> timed = decode(entry);
        if (timed.getValue() instanceof Command.Commit commit) {
            commit(commit, timed.getKey());
        } else if (timed.getValue() instanceof Command.Close close) {
            sessions.remove(close.sessionId());
            tree.deleteEphemeralNodes(close.sessionId());
        } else if (timed.getValue() instanceof Command.Open open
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
            commit.transactions().forEach(ops -> outcomes.add(tree.commit(ops, session.id(), wallMs)));
            sessions.put(session.id(), new Session(session.id(), session.opened(), commit.sequence(), outcomes));
        }
    }

    @Override
    public List<byte[]> snapshot() {
        return snapshot(index, tree, List.copyOf(sessions()), chunkBytes);
    }

    static List<byte[]> snapshot(long index, Tree tree, List<Session> sessions, int chunkBytes) {
        List<byte[]> chunks = new ArrayList<>();
        chunks.add(new Header(index, tree.czxid(), sessions).encode());
        chunks.addAll(tree.chunks(chunkBytes));
        return chunks;
    }

    @Override
    public void restore(List<byte[]> chunks) {
        clear();
        Header header = Header.decode(chunks.get(0));
        index = header.index();
        tree = new Tree(watches, header.czxid());
        header.sessions().forEach(session -> sessions.put(session.id(), session));
        chunks.subList(1, chunks.size()).forEach(tree::load);
    }

    @Override
    public void checkCommand(byte[] entry) {
        decode(entry);
    }

    @Override
    public void checkChunk(int number, byte[] chunk) {
        if (number == 0) {
            Header.decode(chunk);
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
