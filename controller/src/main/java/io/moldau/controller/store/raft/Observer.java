package io.moldau.controller.store.raft;

import io.moldau.protocol.message.quorum.QuorumMessage;
import java.util.function.Consumer;

/** Keeps the state current on a broker without the Raft log: fetches committed commands from the leader (KIP-595). */
final class Observer {
    /** Few repetitions, because the answer that is under way may be a whole snapshot. */
    private static final int RETRY_TICKS = 3;

    private final StoreState state;
    private final Consumer<QuorumMessage> toLeader;
    private int ticks;

    Observer(StoreState state, Consumer<QuorumMessage> toLeader) {
        this.state = state;
        this.toLeader = toLeader;
    }

    void fetch() {
        ticks = 0;
        toLeader.accept(new QuorumMessage.Fetch(state.index()));
    }

    void tick() {
        if (++ticks >= RETRY_TICKS) {
            fetch();
        }
    }

    void handle(QuorumMessage message) {
        if (message instanceof QuorumMessage.Entries fetched && fetched.after() == state.index()) {
            fetched.entries().forEach(applied -> state.apply(applied.index(), applied.entry()));
            fetch();
        } else if (message instanceof QuorumMessage.Snapshot snapshot && snapshot.index() > state.index()) {
            state.restore(snapshot.chunks());
            fetch();
        }
    }
}
