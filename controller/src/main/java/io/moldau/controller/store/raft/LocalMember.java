package io.moldau.controller.store.raft;

import io.moldau.protocol.runtime.Lifetime;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This broker as a member: keeps its {@link Membership} durable, and runs the engine while that lists it as a voter or
 * a learner. On the store's loop.
 */
final class LocalMember {
    private static final Logger LOG = LoggerFactory.getLogger(LocalMember.class);

    private final QuorumContext context;
    private final Function<Consensus.Setup, Consensus> engines;
    private final StoreState state;
    private final Consensus.Listener listener;
    private final StorageWriter storage;
    private final Lifetime lifetime = new Lifetime();
    /** In force; null until the storage is read. */
    private @Nullable Membership durable;
    /** In force when the writes in flight are done. */
    private Membership latest;

    private @Nullable Consensus engine;

    /** @param listener of the engine; also learns of each change of the membership */
    LocalMember(
            QuorumContext context,
            Function<Consensus.Setup, Consensus> engines,
            StoreState state,
            Consensus.Listener listener) {
        this.context = context;
        this.engines = engines;
        this.state = state;
        this.listener = listener;
        this.storage = new StorageWriter(context);
        this.latest = Membership.blank(context.random());
    }

    void start() {
        storage.open(lifetime.bind(stored -> {
            if (stored.identity().length == 0) {
                store(latest);
            } else {
                latest = Membership.decode(stored.identity());
                adopt(latest, stored);
            }
        }));
    }

    boolean isStarted() {
        return durable != null;
    }

    Membership membership() {
        return Objects.requireNonNull(durable);
    }

    Member self() {
        return new Member(context.brokerId(), membership().directoryId(), context.address());
    }

    /** Empty on an observer. */
    Optional<Consensus> engine() {
        return Optional.ofNullable(engine);
    }

    void learn(Members first, Members committed) {
        if (latest.isBlank() || latest.first().equals(first)) {
            Membership next = latest.learn(first, committed, context.random());
            if (!next.equals(latest)) {
                store(next);
            }
        }
    }

    /** The engine has stopped for good. */
    void onRemoved() {
        engine().ifPresent(stopped -> learn(latest.first(), stopped.members()));
        if (latest.directoryId().equals(membership().directoryId())) {
            store(latest.renewed(context.random()));
        }
    }

    private void store(Membership next) {
        boolean joins = next.holdsLog() && !latest.holdsLog();
        latest = next;
        storage.write(List.of(new RaftStorage.Identity(next.encode())), lifetime.bind(() -> {
            if (!joins) {
                adopt(next, null);
            }
        }));
        if (joins) {
            storage.open(lifetime.bind(stored -> adopt(next, stored)));
        }
    }

    /** @param stored null unless the engine may have to start */
    private void adopt(Membership next, RaftStorage.@Nullable Stored stored) {
        durable = next;
        if (!next.holdsLog()) {
            stopEngine();
        } else if (stored != null) {
            state.clear();
            engine =
                    engines.apply(new Consensus.Setup(context, self(), next.first(), stored, storage, state, listener));
        }
        log(next.members());
        listener.onChange();
    }

    private void log(Members members) {
        if (members.voters().isEmpty()) {
            LOG.info("looks for the quorum at {}; a new one forms when all of these run", context.voters());
        } else if (engine == null && members.voters().stream().anyMatch(voter -> voter.id() == context.brokerId())) {
            LOG.warn(
                    "broker {} has lost its log of the quorum and does not vote until `moldau quorum add` adds it again",
                    context.brokerId());
        } else {
            LOG.info("the voters of the quorum are {}", members.voters());
        }
    }

    private void stopEngine() {
        engine().ifPresent(Consensus::close);
        engine = null;
    }

    void close(Runnable done) {
        lifetime.end();
        stopEngine();
        storage.close(done);
    }
}
