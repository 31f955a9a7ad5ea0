package io.moldau.controller.store.raft;

import java.util.List;

/**
 * The port to the Raft engine of one member: a replicated log of commands, which are bytes. All calls and callbacks run
 * on the store's loop, and none blocks.
 */
public interface Consensus {
    /** What the committed commands are applied to. Deterministic. */
    interface StateMachine {
        /** Applies a command. Indexes grow, with gaps where the engine has entries of its own. */
        void apply(long index, byte[] command);

        /** The whole state, in at least one chunk. */
        List<byte[]> snapshot();

        /** Replaces the whole state. */
        void restore(List<byte[]> chunks);

        /** Throws an {@code InvalidFrameException} if {@link #apply} could not read a command; changes nothing. */
        default void checkCommand(byte[] command) {}

        /** The same for {@link #restore} and the chunk at this position of a snapshot. */
        default void checkChunk(int number, byte[] chunk) {}
    }

    /** The surroundings of the engine. */
    interface Listener {
        /** Carries a message to {@link #receive} of another member, or loses it. */
        void send(Member to, byte[] message);

        /** The result of {@link #isLeader}, {@link #term} or {@link #members} has changed. */
        void onChange();

        /** The engine has applied the removal of its own member, and has stopped. */
        void onRemoved();
    }

    /**
     * What an engine starts with.
     *
     * @param first the members before the first entry
     * @param stored what {@code storage} holds
     * @param machine in its initial state
     */
    record Setup(
            QuorumContext context,
            Member self,
            Members first,
            RaftStorage.Stored stored,
            StorageWriter storage,
            StateMachine machine,
            Listener listener) {}

    /** One step of a membership change. */
    enum Change {
        ADD_LEARNER,
        PROMOTE,
        REMOVE
    }

    /**
     * Appends a command, which is not empty, if this member leads. It may be lost: the proposer watches the state
     * machine.
     *
     * @param done runs when the engine has applied the command or given it up; possibly inside this call or the engine
     */
    void propose(byte[] command, Runnable done);

    /**
     * Runs {@code current} when the state machine has every command that was committed before this call. It never runs
     * if this member does not lead, is overloaded, or loses the lead first.
     */
    void read(Runnable current);

    /** The committed members. */
    Members members();

    /**
     * Proposes a change of {@link #members}. It is dropped while another is uncommitted, and may be lost like a
     * command.
     */
    void change(Change change, Member member);

    /** Whether this member leads, and has committed an entry of its term. */
    boolean isLeader();

    int term();

    long commitIndex();

    /** The last index that a member is known to have; for the leader. */
    long matchIndex(Member member);

    /** Handles a message of another member, and drops a malformed one. */
    void receive(Member from, byte[] message);

    /** A hint that messages reach a member again. */
    void onReachable(Member member);

    /** A hint that the process of a member has ended: if it led, the election need not wait for a timeout. */
    void onDead(Member member);

    /** Stops at once, like a crash. */
    void close();
}
