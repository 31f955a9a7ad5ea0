package io.moldau.controller.active;

import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.policy.BrokerShutdown;
import io.moldau.controller.policy.Decision;
import io.moldau.controller.policy.ElectLeaders;
import io.moldau.controller.policy.ElectionType;
import io.moldau.controller.policy.IsrChange;
import io.moldau.controller.policy.IsrChangeRequest;
import io.moldau.controller.policy.IsrChangeResult;
import io.moldau.controller.policy.NewPartitions;
import io.moldau.controller.policy.NewTopic;
import io.moldau.controller.policy.PartitionCreation;
import io.moldau.controller.policy.PartitionOverride;
import io.moldau.controller.policy.Reassignment;
import io.moldau.controller.policy.Result;
import io.moldau.controller.policy.TopicCreation;
import io.moldau.controller.policy.TopicDeletion;
import io.moldau.controller.policy.TopicReference;
import io.moldau.controller.policy.UncleanElection;
import io.moldau.controller.store.ProducerIdBlock;
import io.moldau.controller.store.ProducerIdBlocks;
import io.moldau.controller.store.SessionEvent;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This broker as a candidate for the controller, and the interface to the controller while it is elected. Lives on the
 * store's loop; any thread may call the methods that request something, and their callbacks run on that loop.
 *
 * <p>An answer is empty when this broker is not the controller, or another one was elected before the answer: the
 * request may then have been carried out or not, and the client repeats it at the next controller.
 */
public final class Controller {

    private static final Logger LOG = LoggerFactory.getLogger(Controller.class);

    /** The pause before the next controller epoch after one that was aborted. */
    private static final long RETRY_MS = 100;

    /** The pause doubles up to this while epochs keep ending soon: the store may refuse a write for ever. */
    private static final long MAX_RETRY_MS = 5_000;

    /** So many epochs in a row may end soon before the pause grows. */
    private static final int QUICK_RETRIES = 5;

    private final ControllerContext context;
    private final boolean deletesTopics;
    private final Election election;
    private final Optional<HangWatch> hangs;
    private final Map<ConfigEntity, Map<String, String>> configs = new HashMap<>();
    private final DeletionWaiters deletionWaiters = new DeletionWaiters();
    private final ControllerMetrics metrics = new ControllerMetrics();

    /** Null while another broker is the controller, and between an epoch that was aborted and the next. */
    private @Nullable ActiveController active;

    /** Whether the connection to the store is lost: then no decision can be stored. */
    private boolean suspended;

    private long lastAbortMs;
    private int abortsInARow;

    /** A controller that may delete topics, and leaves brokers that hang to the end of their sessions. */
    public Controller(ControllerContext context) {
        this(context, true, Optional.empty());
    }

    /**
     * @param deletesTopics whether it obeys the marks for deletion that it finds in the store
     * @param hangs empty if this broker neither looks for brokers that hang nor answers challenges
     */
    public Controller(ControllerContext context, boolean deletesTopics, Optional<HangWatch> hangs) {
        this.hangs = hangs;
        this.context = context;
        this.deletesTopics = deletesTopics;
        this.election = new Election(context.store(), context.clock(), context.brokerId(), new Election.Listener() {
            @Override
            public void onElected(ElectedEpoch elected) {
                begin(elected);
            }

            @Override
            public void onResigned() {
                end();
                deletionWaiters.clear();
            }

            @Override
            public void onStandby(int controllerId) {
                hangs.ifPresent(watch -> watch.watchController(controllerId));
            }
        });
        hangs.ifPresent(watch -> watch.listen(new HangWatch.Listener() {
            @Override
            public void onHung(int brokerId) {
                if (active != null) {
                    active.onHung(brokerId);
                } else {
                    election.replaceController(brokerId, "hangs");
                }
            }

            @Override
            public void onReturned() {
                if (active != null) {
                    active.onReturned();
                }
            }
        }));
    }

    /** Stands for election in the current session. To be called each time the broker has registered, on the loop. */
    public void join() {
        context.loop().assertOnLoop();
        hangs.ifPresent(HangWatch::join);
        election.join();
    }

    /** To be called with each event of the session with the store, on the loop. */
    public void onSession(SessionEvent event) {
        context.loop().assertOnLoop();
        suspended = event instanceof SessionEvent.Suspended;
        if (event instanceof SessionEvent.Lost) {
            hangs.ifPresent(HangWatch::onSessionEnd);
            election.onSessionEnd();
        } else if (event instanceof SessionEvent.Resumed) {
            election.recheck();
            renew();
        }
    }

    /** To be called with the settings of each entity, whether or not this broker is the controller, on the loop. */
    public void onConfig(ConfigEntity entity, Optional<Map<String, String>> config) {
        context.loop().assertOnLoop();
        if (config.isPresent()) {
            configs.put(entity, Map.copyOf(config.get()));
        } else {
            configs.remove(entity);
        }
        if (active != null) {
            active.onConfig(entity, config);
        }
    }

    /** The state of the cluster; empty unless this broker is the controller and has read it all. On the loop. */
    public Optional<ClusterImage> image() {
        context.loop().assertOnLoop();
        return active != null && active.isReady()
                ? Optional.of(active.decisions().image())
                : Optional.empty();
    }

    /** The controller's metrics. */
    public ControllerMetrics metrics() {
        return metrics;
    }

    /**
     * Creates topics. A result holds the topic as created, or as it would be.
     *
     * @param validateOnly check everything and create nothing
     */
    public void createTopics(
            List<NewTopic> topics, boolean validateOnly, Consumer<Optional<List<Result<TopicImage>>>> callback) {
        submit(
                ControllerEvent.TOPIC_CHANGE,
                "create " + topics.size() + " topics",
                image -> TopicCreation.decide(image, topics, validateOnly, context.random()),
                answer -> {
                    // The sender may have chosen the replicas before more brokers were live.
                    if (active != null) {
                        active.reassignments().grow(context.replicationFactors());
                    }
                    callback.accept(answer);
                });
    }

    /** Marks topics for deletion, which then proceeds by itself. A result holds the topic's name. */
    public void deleteTopics(List<TopicReference> topics, Consumer<Optional<List<Result<String>>>> callback) {
        submit(
                ControllerEvent.TOPIC_DELETION,
                "delete " + topics.size() + " topics",
                image -> TopicDeletion.request(image, topics),
                callback);
    }

    /**
     * Runs {@code onDeleted}, on the loop, when a topic that is marked for deletion is deleted, or only its offline
     * replicas are left: at once when it is not marked, and never when another broker becomes the controller before.
     */
    public void awaitDeletion(String topic, Runnable onDeleted) {
        context.loop().run(() -> {
            if (active != null) {
                active.deletions().await(topic, onDeleted);
            }
        });
    }

    /**
     * Adds partitions to topics. A result holds the topic's name.
     *
     * @param validateOnly check everything and add nothing
     */
    public void createPartitions(
            List<NewPartitions> requests, boolean validateOnly, Consumer<Optional<List<Result<String>>>> callback) {
        submit(
                ControllerEvent.TOPIC_CHANGE,
                "add partitions to " + requests.size() + " topics",
                image -> PartitionCreation.decide(image, requests, validateOnly, context.random()),
                callback);
    }

    /**
     * Changes the ISR of partitions as their leader proposes; rejects the whole request if the broker epoch is stale.
     */
    public void changeIsr(
            int brokerId,
            long brokerEpoch,
            List<IsrChangeRequest> requests,
            Consumer<Optional<Result<List<IsrChangeResult>>>> callback) {
        whenActive(
                callback,
                now -> now.decisions()
                        .request(
                                ControllerEvent.ISR_CHANGE,
                                "ISR of " + requests.size() + " partitions",
                                image ->
                                        IsrChange.decide(image, brokerId, brokerEpoch, requests, now.topicsWithoutId()),
                                callback));
    }

    /**
     * Elects other leaders before a broker stops. The result holds the partitions that it still leads although there
     * are other replicas.
     */
    public void shutDownBroker(
            int brokerId, long brokerEpoch, Consumer<Optional<Result<List<TopicPartition>>>> callback) {
        submit(
                ControllerEvent.CONTROLLED_SHUTDOWN,
                "controlled shutdown of broker " + brokerId,
                image -> BrokerShutdown.decide(image, brokerId, brokerEpoch),
                callback);
    }

    /**
     * Elects leaders. A result holds the new leader.
     *
     * @param partitions empty for all
     */
    public void electLeaders(
            ElectionType type,
            Optional<List<TopicPartition>> partitions,
            Consumer<Optional<Map<TopicPartition, Result<Integer>>>> callback) {
        if (type == ElectionType.UNCLEAN) {
            whenActive(
                    callback,
                    now -> now.uncleanElections()
                            .request(partitions.orElseGet(now.decisions().image()::allPartitions), callback));
        } else {
            submit(
                    ControllerEvent.MANUAL_LEADER_BALANCE,
                    "election of leaders",
                    image -> ElectLeaders.decide(image, partitions.orElseGet(image::allPartitions)),
                    callback);
        }
    }

    /** Says where the logs of these partitions end, and which of them an unclean election would choose now. */
    public void describeElection(
            List<TopicPartition> partitions, Consumer<Optional<Map<TopicPartition, UncleanElection.Plan>>> callback) {
        whenActive(callback, now -> now.uncleanElections().describe(partitions, callback));
    }

    /** Sets the replicas and the leader of a partition as an operator orders. The result holds the new leader epoch. */
    public void overridePartition(PartitionOverride order, Consumer<Optional<Result<Integer>>> callback) {
        submit(ControllerEvent.MANUAL_LEADER_BALANCE, "override of " + order.partition(), order::decide, callback);
    }

    /**
     * Reassigns partitions to other brokers. A result holds whether something changed; the reassignment then proceeds
     * by itself.
     *
     * @param targets the replicas that each partition will have, the preferred leader first; empty to cancel
     * @param mayResize if false, a target that would change the replication factor is refused (KIP-860)
     */
    public void reassign(
            Map<TopicPartition, Optional<List<Integer>>> targets,
            boolean mayResize,
            Consumer<Optional<Map<TopicPartition, Result<Boolean>>>> callback) {
        whenActive(callback, now -> now.reassignments().request(targets, mayResize, callback));
    }

    /** Lists the running reassignments of some partitions or, when empty, of all. */
    public void reassignments(
            Optional<List<TopicPartition>> partitions, Consumer<Optional<Map<TopicPartition, Assignment>>> callback) {
        submit(
                ControllerEvent.LIST_PARTITION_REASSIGNMENT,
                "list reassignments",
                image -> Reassignment.list(image, partitions.orElseGet(image::allPartitions)),
                callback);
    }

    /** Allocates the next block of producer ids to a broker. */
    public void allocateProducerIds(
            int brokerId, long brokerEpoch, Consumer<Optional<Result<ProducerIdBlock>>> callback) {
        context.loop().run(() -> {
            if (active == null || !active.isReady()) {
                callback.accept(Optional.empty());
                return;
            }
            BrokerRegistration sender = active.decisions().image().brokers().get(brokerId);
            if (sender == null) {
                callback.accept(Optional.of(Result.rejected(
                        ErrorCode.BROKER_ID_NOT_REGISTERED, "broker " + brokerId + " is not registered")));
            } else if (sender.epoch() != brokerEpoch) {
                callback.accept(Optional.of(Result.rejected(
                        ErrorCode.STALE_BROKER_EPOCH, "broker " + brokerId + " has another registration")));
            } else {
                new ProducerIdBlocks(context.store())
                        .allocate(
                                brokerId,
                                outcome -> callback.accept(
                                        outcome.isDone() ? Optional.of(Result.of(outcome.value())) : Optional.empty()));
            }
        });
    }

    /**
     * Reports that a broker refuses connections; any thread may call. The controller probes the broker and elects other
     * leaders at once. Another broker checks whether the suspect is the controller, and replaces it.
     */
    public void suspect(int brokerId) {
        context.loop().run(() -> {
            if (active != null) {
                active.suspect(brokerId);
            } else {
                election.replaceController(brokerId, "refuses connections");
            }
        });
    }

    /**
     * Waits until the stored states lack no fact of this controller. For a broker that stops, and so has turned facts off.
     *
     * @param done runs on the loop, also if the epoch ends first; any thread may call
     */
    public void whenStatesAreWritten(Runnable done) {
        context.loop().run(() -> {
            if (active == null) {
                done.run();
            } else {
                active.whenWritten(done);
            }
        });
    }

    private <R> void submit(
            ControllerEvent kind,
            String name,
            Function<ClusterImage, Decision<R>> policy,
            Consumer<Optional<R>> callback) {
        whenActive(callback, now -> now.decisions().request(kind, name, policy, callback));
    }

    private <R> void whenActive(Consumer<Optional<R>> callback, Consumer<ActiveController> request) {
        context.loop().run(() -> {
            if (active == null || !active.isReady() || active.decisions().full()) {
                callback.accept(Optional.empty());
            } else {
                request.accept(active);
            }
        });
    }

    private void begin(ElectedEpoch elected) {
        end();
        active = new ActiveController(context, elected, deletesTopics, deletionWaiters, metrics, hangs, this::onBroken);
        active.begin(Collections.unmodifiableMap(configs));
    }

    private void end() {
        if (active != null) {
            active.end();
            active = null;
        }
    }

    /**
     * The image may differ from the store: either another broker was elected, or this one reloads the state in a new
     * epoch.
     */
    private void onBroken(ActiveController broken) {
        if (active == broken) {
            active = null;
            LOG.info("reads the state of the cluster again");
            long nowMs = context.clock().monotonicMs();
            abortsInARow = nowMs - lastAbortMs < 2 * MAX_RETRY_MS ? abortsInARow + 1 : 1;
            lastAbortMs = nowMs;
            int doublings = Math.min(Math.max(0, abortsInARow - QUICK_RETRIES), Integer.SIZE);
            context.loop().schedule(Math.min(RETRY_MS << doublings, MAX_RETRY_MS), this::renew);
        }
    }

    private void renew() {
        if (active == null && !suspended) {
            election.renew();
        }
    }
}
