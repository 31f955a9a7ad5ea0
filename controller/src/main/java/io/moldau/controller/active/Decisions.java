package io.moldau.controller.active;

import io.moldau.controller.cluster.BrokerFact;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterChange;
import io.moldau.controller.cluster.ClusterDelta;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.TopicDigest;
import io.moldau.controller.policy.Decision;
import io.moldau.controller.policy.FactFinder;
import io.moldau.controller.publish.Publisher;
import io.moldau.controller.store.DigestNode;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.TransactionSize;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.ContainedLoop;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the cluster image during one controller epoch and handles events one by one: decide, persist, apply, publish, in
 * that order, and only then the next event. Lives on the controller's loop.
 *
 * <p>Every transaction checks that the controller epoch in the store is still this one. When a transaction fails, or
 * its outcome is unknown, the image may differ from the store: the controller aborts its epoch, decides nothing more,
 * and reloads the state in the next epoch.
 *
 * <p>A decision that is one {@link BrokerFact} counts as persisted once the fact is stored. Its states are written when no
 * event waits, and at the latest before another kind of decision writes anything.
 *
 * <p>A request of a client may also lose a harmless race, because a Kafka broker creates topics in the store without
 * the controller. Nothing of such a request is stored. It is decided again after the watches had time to report the
 * change.
 */
final class Decisions {

    private static final Logger LOG = LoggerFactory.getLogger(Decisions.class);

    /** Further requests are rejected, so that a flood cannot exhaust the heap. */
    static final int MAX_WAITING = 1_000;

    /** The pause before a request that lost a race is decided again. */
    static final long RACE_PAUSE_MS = 100;

    /** The maximum number of attempts for a request that keeps losing races. */
    static final int MAX_ATTEMPTS = 5;

    /** The states of a fact are written this much later, so that the brokers have the processors for their new roles. */
    static final long WRITE_BEHIND_MS = 2_000;

    private final MetadataStore store;
    private final Loop loop;
    private final Clock clock;
    private final ControllerMetrics metrics;
    private final WriteBehind behind;
    private final IntSupplier factPartitions;
    private final Publisher publisher;
    private final Consumer<ClusterImage> onApplied;
    private final Runnable onBroken;
    private final Deque<Event<?>> queue = new ArrayDeque<>();
    private ClusterImage image;
    private TopicDigest digest = TopicDigest.EMPTY;
    private boolean storesDigests;

    /** Whether the transactions of an event are in flight. */
    private boolean busy;

    /** How many facts have been stored, and that count at the last time when their states fell due. */
    private long facts;

    private long dueFacts;

    private Runnable onWritten = () -> {};

    private boolean deciding;
    private boolean ended;

    /**
     * @param factPartitions see {@link ControllerContext#factPartitions}
     * @param image without topics
     * @param onApplied runs after each change of the image was published
     * @param onBroken runs once if the epoch is aborted
     */
    Decisions(
            MetadataStore store,
            Loop loop,
            Clock clock,
            ControllerMetrics metrics,
            WriteBehind behind,
            IntSupplier factPartitions,
            ClusterImage image,
            Publisher publisher,
            Consumer<ClusterImage> onApplied,
            Runnable onBroken) {
        this.store = store;
        this.loop = loop;
        this.clock = clock;
        this.metrics = metrics;
        this.behind = behind;
        this.factPartitions = factPartitions;
        this.image = image;
        this.publisher = publisher;
        this.onApplied = onApplied;
        this.onBroken = onBroken;
    }

    /**
     * An event that waits for its decision.
     *
     * @param attempts the attempts left if it loses races; 0 if a failed transaction aborts the epoch
     *     at once
     */
    private record Event<R>(
            ControllerEvent kind,
            String name,
            Function<ClusterImage, Decision<R>> policy,
            Consumer<Optional<R>> callback,
            int attempts,
            long sinceNs) {

        boolean isRequest() {
            return attempts > 0;
        }

        Event<R> nextAttempt() {
            return new Event<>(kind, name, policy, callback, attempts - 1, sinceNs);
        }

        void abandon() {
            callback.accept(Optional.empty());
        }
    }

    /** A decision on its way to the store, with the image and the digest after it. */
    private record Decided<R>(
            Event<R> event,
            Decision<R> decision,
            ClusterDelta delta,
            ClusterImage next,
            TopicDigest digest,
            long startNs) {}

    ClusterImage image() {
        return image;
    }

    /** From now on each change of a topic also writes the {@link DigestNode}, which must exist. */
    void storeDigests() {
        storesDigests = true;
    }

    /** Whether {@link #MAX_WAITING} events wait. */
    boolean full() {
        return queue.size() >= MAX_WAITING;
    }

    /**
     * Queues an event.
     *
     * @param policy makes the decision when all earlier events are handled; it may run more than once
     * @param callback receives the decision's answer when it is stored, applied and published; empty when the epoch
     *     ended before, and then it is unknown whether the decision was stored
     */
    <R> void submit(
            ControllerEvent kind,
            String name,
            Function<ClusterImage, Decision<R>> policy,
            Consumer<Optional<R>> callback) {
        add(new Event<>(kind, name, policy, callback, 0, clock.nanos()));
    }

    /**
     * Queues an event with two decisions. The first is published before the second is made, and nothing is decided
     * between them.
     *
     * @param rest receives the answer of {@code urgent}
     * @param callback as above, for the second decision
     */
    <U, R> void submit(
            ControllerEvent kind,
            String name,
            Function<ClusterImage, Decision<U>> urgent,
            BiFunction<ClusterImage, U, Decision<R>> rest,
            Consumer<Optional<R>> callback) {
        submit(kind, name, urgent, first -> {
            if (first.isEmpty() || ended) {
                callback.accept(Optional.empty());
            } else {
                queue.addFirst(
                        new Event<>(kind, name, now -> rest.apply(now, first.get()), callback, 0, clock.nanos()));
            }
        });
    }

    /**
     * Queues a request of a client or a broker. In contrast to {@link #submit} the epoch continues when another broker
     * or tool created the same node first, when the store refuses it for its size or its ACLs, and
     * when the decision fails with an exception.
     *
     * @param callback as above; also empty when the request lost each race, and then nothing was stored
     */
    <R> void request(
            ControllerEvent kind,
            String name,
            Function<ClusterImage, Decision<R>> policy,
            Consumer<Optional<R>> callback) {
        add(new Event<>(kind, name, policy, callback, MAX_ATTEMPTS, clock.nanos()));
    }

    private void add(Event<?> event) {
        if (ended) {
            event.abandon();
        } else {
            queue.add(event);
            metrics.setWaiting(queue.size());
            next();
        }
    }

    /** Queues an event that needs no answer. */
    <R> void submit(ControllerEvent kind, String name, Function<ClusterImage, Decision<R>> policy) {
        submit(kind, name, policy, answer -> {});
    }

    /**
     * Abandons all waiting events, and frees the image: watches that are still set in the store refer to this epoch.
     */
    void end() {
        if (!ended) {
            ended = true;
            behind.end();
            image = ClusterImage.empty(image.clusterId());
            List<Event<?>> abandoned = new ArrayList<>(queue);
            queue.clear();
            abandoned.forEach(Event::abandon);
            reportWritten();
        }
    }

    private void next() {
        // A loop and not a recursion: thousands of events may need no write and be applied within decide.
        if (deciding) {
            return;
        }
        deciding = true;
        while (!busy && !ended && !queue.isEmpty()) {
            busy = true;
            decide(queue.remove());
        }
        deciding = false;
        if (!busy && behind.isEmpty()) {
            reportWritten();
        } else if (!busy && (dueFacts == facts || factPartitions.getAsInt() == 0)) {
            busy = true;
            behind.writeSome(outcome -> onWrittenBehind(outcome, () -> {}, () -> {
                busy = false;
                next();
            }));
        }
    }

    /** Runs {@code done} once, when no fact is left or the epoch has ended. For one caller, once facts are off. */
    void whenWritten(Runnable done) {
        if (ended || (behind.isEmpty() && !behind.isWriting())) {
            done.run();
        } else {
            onWritten = done;
            next();
        }
    }

    private void reportWritten() {
        Runnable waiting = onWritten;
        onWritten = () -> {};
        waiting.run();
    }

    private void onWrittenBehind(Outcome<Boolean> outcome, Runnable onEnded, Runnable proceed) {
        if (ended) {
            onEnded.run();
        } else if (outcome.isDone()) {
            proceed.run();
        } else {
            LOG.warn("the states that follow from a fact were not stored: {}", outcome);
            end();
            onEnded.run();
            onBroken.run();
        }
    }

    private <R> void decide(Event<R> event) {
        metrics.setWaiting(queue.size());
        long startNs = clock.nanos();
        metrics.queueing().record((startNs - event.sinceNs()) / 1_000);
        Decision<R> decision;
        try {
            decision = event.policy().apply(image);
        } catch (RuntimeException e) {
            loop.onContained("the decision " + event.name(), e);
            if (event.isRequest()) {
                // A policy has no side effects, so that the next event can be decided.
                busy = false;
                event.abandon();
            } else {
                abortEpoch(event);
            }
            return;
        }
        LOG.debug(
                "{}: {} writes, {} changes",
                event.name(),
                decision.ops().size(),
                decision.changes().size());
        ClusterDelta delta = ClusterDelta.on(image, decision.changes());
        ClusterImage next = delta.apply(image);
        var decided = new Decided<>(event, decision, delta, next, digest.after(image, delta, next), startNs);
        Optional<BrokerFact> fact = factOf(decision, next);
        if (fact.isPresent()) {
            defer(decided, fact.get());
        } else if (!behind.isEmpty() && needsStoredStates(decision)) {
            behind.writeAll(() -> !ended, outcome -> onWrittenBehind(outcome, event::abandon, () -> persist(decided)));
        } else {
            persist(decided);
        }
    }

    /** While facts are left, a small decision becomes one too: otherwise it would wait for all their writes. */
    private Optional<BrokerFact> factOf(Decision<?> decision, ClusterImage next) {
        int least = factPartitions.getAsInt();
        return least > 0 && decision.ops().size() >= (behind.isEmpty() ? least : 1)
                ? FactFinder.of(image, decision, next).filter(behind::hasRoomFor)
                : Optional.empty();
    }

    /** A new broker may be Kafka. A successor would apply the facts to a new topic, which this image has not done. */
    private static boolean needsStoredStates(Decision<?> decision) {
        return !decision.ops().isEmpty()
                || decision.changes().stream()
                        .anyMatch(change -> change instanceof ClusterChange.BrokerAppeared
                                || change instanceof ClusterChange.TopicSet);
    }

    private <R> void defer(Decided<R> decided, BrokerFact fact) {
        long count = ++facts;
        behind.defer(fact, decided.decision().ops(), digestWrite(decided.next(), decided.digest()), outcome -> {
            if (ended) {
                decided.event().abandon();
            } else if (outcome.isDone()) {
                loop.schedule(WRITE_BEHIND_MS, () -> {
                    dueFacts = Math.max(dueFacts, count);
                    next();
                });
                apply(decided, fact);
            } else {
                abortEpoch(decided.event(), outcome);
            }
        });
    }

    private <R> void persist(Decided<R> decided) {
        Event<R> event = decided.event();
        Decision<R> decision = decided.decision();
        StoreOp fence = behind.fence();
        Persistence.store(store, fence, digestWrite(decided.next(), decided.digest()), decision.ops(), outcome -> {
            if (ended) {
                event.abandon();
            } else if (outcome.isDone()) {
                deleteLeftovers(fence, decision.leftovers());
                apply(decided, null);
            } else if (event.isRequest() && isLostRace(decision, outcome)) {
                retry(event, outcome);
            } else if (event.isRequest() && isRefused(decision, outcome)) {
                LOG.error("{} was not stored: {}", event.name(), outcome);
                if (storesDigests && outcome.failedWith(StoreError.DENIED)) {
                    // The store does not say whose ACLs refuse. If they are the digest's, the client's next attempt
                    // succeeds.
                    store.commit(DigestNode.replacement(fence, true), replaced -> {});
                }
                busy = false;
                event.abandon();
                next();
            } else {
                abortEpoch(event, outcome);
            }
        });
    }

    private Optional<StoreOp> digestWrite(ClusterImage next, TopicDigest nextDigest) {
        if (!storesDigests || nextDigest.equals(digest)) {
            return Optional.empty();
        }
        long brokerEpoch = next.brokers().values().stream()
                .mapToLong(BrokerRegistration::epoch)
                .max()
                .orElse(-1);
        DigestNode node = new DigestNode(next.controllerId(), next.controllerEpoch(), brokerEpoch, nextDigest);
        return Optional.of(StoreOp.set(DigestNode.PATH, node.encode(), StoreOp.ANY_VERSION));
    }

    /** One transaction each, because a node that was deleted before would fail all others. */
    private void deleteLeftovers(StoreOp fence, List<String> paths) {
        for (String path : paths) {
            store.commit(List.of(fence, new StoreOp.Delete(path, StoreOp.ANY_VERSION)), outcome -> {
                if (!outcome.isDone()) {
                    LOG.debug("{} was not deleted: {}", path, outcome);
                }
            });
        }
    }

    /** Whether nothing was stored because another broker or tool created one of the nodes first. */
    private static boolean isLostRace(Decision<?> decision, Outcome<Boolean> outcome) {
        return outcome.failedWith(StoreError.NODE_EXISTS)
                && TransactionSize.split(decision.ops()).size() == 1;
    }

    /** Whether the store has refused the only transaction for a reason that a new epoch does not mend. */
    private static boolean isRefused(Decision<?> decision, Outcome<Boolean> outcome) {
        return (outcome.failedWith(StoreError.FAILED) || outcome.failedWith(StoreError.DENIED))
                && TransactionSize.split(decision.ops()).size() == 1;
    }

    private void retry(Event<?> event, Outcome<Boolean> outcome) {
        busy = false;
        if (event.attempts() > 1) {
            LOG.info("decides again: {}, because another broker was faster: {}", event.name(), outcome);
            loop.schedule(RACE_PAUSE_MS, () -> add(event.nextAttempt()));
        } else {
            LOG.warn("{} was not stored: {}", event.name(), outcome);
            event.abandon();
        }
        next();
    }

    private <R> void apply(Decided<R> decided, @Nullable BrokerFact fact) {
        Event<R> event = decided.event();
        Decision<R> decision = decided.decision();
        digest = decided.digest();
        busy = false;
        if (!decision.changes().isEmpty()) {
            StateChangeLog.log(image, decision, fact, metrics::countUncleanElection);
            ClusterImage before = image;
            image = decided.next();
            publisher.publish(before, decided.delta(), image, fact, digest);
        }
        ContainedLoop.contain(() -> event.callback().accept(Optional.of(decision.answer())), failure -> {
            loop.onContained("the answer of " + event.name(), failure);
            event.abandon();
        });
        if (!decision.changes().isEmpty() && !ended) {
            onApplied.accept(image);
        }
        metrics.handling(event.kind()).record((clock.nanos() - decided.startNs()) / 1_000);
        next();
    }

    private void abortEpoch(Event<?> event, Outcome<Boolean> outcome) {
        LOG.warn("{} was not stored: {}", event.name(), outcome);
        abortEpoch(event);
    }

    private void abortEpoch(Event<?> event) {
        end();
        event.abandon();
        onBroken.run();
    }
}
