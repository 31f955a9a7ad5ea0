package io.moldau.controller.store.raft;

import io.moldau.protocol.message.quorum.StorageChange;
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
    /** What the engine of a recovered quorum's founder will start with. */
    private RaftStorage.@Nullable Stored founding;

    private boolean restored;
    /** Counts the replacements of the storage, each of which voids the writes before it. */
    private int replacements;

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
                latest.otherOwner(context.brokerId()).ifPresentOrElse(this::refuseClone, () -> adopt(latest, stored));
            }
        }));
    }

    private void refuseClone(Member owner) {
        context.exit()
                .accept(("quorum.log belongs to voter %d, but this is broker %d. Correct broker.id or log.dirs; if the"
                                + " disk is a copy of that broker's, move the copy of quorum.log out of the log directory")
                        .formatted(owner.id(), context.brokerId()));
    }

    /** False until the storage is read, and while it is replaced. */
    boolean isStarted() {
        return durable != null;
    }

    Mark mark() {
        return storage.mark();
    }

    /** Whether this process has found its storage to be an older copy. */
    boolean isRestored() {
        return restored;
    }

    /** Whether this broker has founded a recovered quorum, and does not lead it before {@link #found}. */
    boolean awaitsOthers() {
        return founding != null;
    }

    void found() {
        startEngine(Objects.requireNonNull(founding));
        founding = null;
        listener.onChange();
    }

    /** Continues as another member, because this one has forgotten votes or entries that others rely on. */
    void onRestored() {
        restored = true;
        replace(latest.renewed(context.random()), "is older than what this broker has told the other voters");
    }

    /** Leaves the quorum for the one that a recovery has founded in its place. */
    void giveWay(Members first, Members committed) {
        replace(
                Membership.blank(context.random()).learn(first, committed, context.random()),
                "belongs to a quorum that a recovery has replaced");
    }

    private void replace(Membership next, String reason) {
        stopEngine();
        state.clear();
        founding = null;
        durable = null;
        latest = next;
        replacements++;
        storage.replace(List.of(new StorageChange.Identity(next.encode())), lifetime.bind(kept -> {
            LOG.warn("quorum.log {}; it is kept as {}", reason, kept.orElse("nothing"));
            adopt(next, null);
        }));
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
            if (next.otherOwner(context.brokerId()).isPresent()) {
                store(next.renewed(context.random()));
            } else if (!next.equals(latest)) {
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
        int before = replacements;
        storage.write(List.of(new StorageChange.Identity(next.encode())), lifetime.bind(() -> {
            if (!joins && replacements == before) {
                adopt(next, null);
            }
        }));
        if (joins) {
            storage.open(lifetime.bind(stored -> {
                if (replacements == before) {
                    adopt(next, stored);
                }
            }));
        }
    }

    /** @param stored null unless the engine may have to start */
    private void adopt(Membership next, RaftStorage.@Nullable Stored stored) {
        durable = next;
        if (!next.holdsLog()) {
            stopEngine();
        } else if (stored != null
                && QuorumLineage.isRecovered(next.quorumId())
                && next.members().index() == 0) {
            founding = stored;
        } else if (stored != null) {
            startEngine(stored);
        }
        log(next.members());
        listener.onChange();
    }

    private void startEngine(RaftStorage.Stored stored) {
        state.clear();
        engine = engines.apply(
                new Consensus.Setup(context, self(), membership().first(), stored, storage, state, listener));
    }

    private void log(Members members) {
        if (members.voters().isEmpty()) {
            LOG.info("looks for the quorum at {}; a new one forms when all of these run", context.voters());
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
