package io.moldau.controller.store.raft;

import io.moldau.controller.store.MemoryTree;
import io.moldau.protocol.message.quorum.Command;
import io.moldau.protocol.message.quorum.TimedCommand;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Replays the commands of a quorum on a {@link MemoryTree}, each in the moment in which the first member applies it.
 */
public final class CommittedTree {
    private final MemoryTree tree;
    private final Map<Long, Command.Open> sessions = new HashMap<>();
    private final Map<Long, Long> sequences = new HashMap<>();
    private long lastIndex;

    public CommittedTree(MemoryTree tree) {
        this.tree = tree;
    }

    /** The same setup, with a state machine that reports here. */
    public Consensus.Setup watch(Consensus.Setup setup) {
        Consensus.StateMachine watched = new Consensus.StateMachine() {
            @Override
            public void apply(long index, byte[] entry) {
                if (index > lastIndex) {
                    lastIndex = index;
                    replay(Codec.decode(entry, TimedCommand::read).command());
                }
                setup.machine().apply(index, entry);
            }

            @Override
            public List<byte[]> snapshot() {
                return setup.machine().snapshot();
            }

            @Override
            public void restore(List<byte[]> chunks) {
                setup.machine().restore(chunks);
            }

            @Override
            public void checkCommand(byte[] command) {
                setup.machine().checkCommand(command);
            }

            @Override
            public void checkChunk(int number, byte[] chunk) {
                setup.machine().checkChunk(number, chunk);
            }
        };
        return new Consensus.Setup(
                setup.context(),
                setup.self(),
                setup.first(),
                setup.stored(),
                setup.storage(),
                watched,
                setup.listener());
    }

    /** Copies the present state, and returns the action that goes back to it. */
    public Runnable backUp() {
        MemoryTree.Backup nodes = tree.backUp();
        Map<Long, Command.Open> opened = new HashMap<>(sessions);
        Map<Long, Long> numbers = new HashMap<>(sequences);
        long index = lastIndex;
        return () -> {
            tree.restore(nodes);
            sessions.clear();
            sessions.putAll(opened);
            sequences.clear();
            sequences.putAll(numbers);
            lastIndex = index;
        };
    }

    private void replay(Command command) {
        if (command instanceof Command.Open open && !sessions.containsValue(open)) {
            sessions.put(lastIndex, open);
            sequences.put(lastIndex, 0L);
        } else if (command instanceof Command.Close close) {
            sessions.remove(close.sessionId());
            sequences.remove(close.sessionId());
            tree.endSession(close.sessionId());
        } else if (command instanceof Command.Commit commit
                && sequences.replace(commit.sessionId(), commit.sequence() - 1, commit.sequence())) {
            Commands.transactions(commit).forEach(ops -> tree.commit(ops, commit.sessionId()));
        }
    }
}
