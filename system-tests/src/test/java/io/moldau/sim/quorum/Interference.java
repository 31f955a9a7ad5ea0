package io.moldau.sim.quorum;

import io.microraft.model.message.RaftMessage;
import io.moldau.controller.store.raft.Consensus;
import io.moldau.controller.store.raft.RaftStorage;
import org.jspecify.annotations.Nullable;

/** Changes what the members of a quorum do, from outside: to tell a story, or to plant a bug. */
interface Interference {
    Interference NONE = new Interference() {};

    /** The message that leaves in the place of one that an engine sends; null loses it. */
    default @Nullable RaftMessage onSend(QuorumNode from, QuorumNode to, RaftMessage message) {
        return message;
    }

    default RaftStorage storage(RaftStorage real) {
        return real;
    }

    default Consensus.StateMachine machine(Consensus.StateMachine real) {
        return real;
    }

    default Consensus engine(Consensus real) {
        return real;
    }
}
