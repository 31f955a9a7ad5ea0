package io.moldau.controller.active;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterChange.ControllerElected;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.policy.BrokerChange;
import io.moldau.controller.policy.ConfigChange;
import io.moldau.controller.policy.ControllerFailover;
import io.moldau.controller.policy.Decision;
import io.moldau.controller.policy.ElectLeaders;
import io.moldau.controller.policy.LeaderBalance;
import io.moldau.controller.policy.Result;
import io.moldau.controller.policy.StoredTopic;
import io.moldau.controller.publish.BrokerChannel.ProbeResult;
import io.moldau.controller.publish.Publisher;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.LeaderAndIsrResponse;
import io.moldau.protocol.message.StopReplicaResponse;
import io.moldau.protocol.runtime.Lifetime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This broker as the controller during one controller epoch: it reads the state of the cluster, then turns changes in
 * the store and requests of brokers and clients into decisions. Lives on the controller's loop.
 */
final class ActiveController implements Publisher.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(ActiveController.class);

    /** The first preferred leader election runs early: earlier controllers may have died before they ran one. */
    private static final long FIRST_BALANCE_MS = 5_000;

    private final ControllerContext context;
    private final ElectedEpoch elected;
    private final boolean deletesTopics;
    private final Consumer<ActiveController> onBroken;
    private final Lifetime lifetime = new Lifetime();
    private final EpochReads reads;
    private final WriteBehind behind;
    private final Decisions decisions;
    private final TopicDeletionManager deletions;
    private final RollCalls rollCalls;
    private final Reassignments reassignments;
    private final ZkReassignments zkReassignments;
    private final ZkElections zkElections;
    private final IsrNotifications isrNotifications;
    private final UncleanRecoveries uncleanRecoveries;
    private final ReplicaDismissals dismissals;
    private final UncleanElections uncleanElections;
    private final OfflineReplicas offlineReplicas;
    private final TopicWatcher topicWatcher;
    private final Suspects suspects;
    private final Optional<HangWatch> hangs;
    private final AddressWatches addresses;
    private boolean ready;

    /** Completes when no earlier controller's fact is left, or the epoch has ended. */
    private final CompletableFuture<Boolean> inherited = new CompletableFuture<>();

    /**
     * @param deletionWaiters requests that wait for a topic's deletion; they survive a renewal of the epoch
     * @param onBroken runs once if the epoch ends because the image may differ from the store
     */
    ActiveController(
            ControllerContext context,
            ElectedEpoch elected,
            boolean deletesTopics,
            DeletionWaiters deletionWaiters,
            ControllerMetrics metrics,
            Optional<HangWatch> hangs,
            Consumer<ActiveController> onBroken) {
        this.context = context;
        this.elected = elected;
        this.deletesTopics = deletesTopics;
        this.hangs = hangs;
        this.onBroken = onBroken;
        this.reads = new EpochReads(context.store(), lifetime, this::onReadFailure);
        this.behind = new WriteBehind(context.store(), elected);
        this.decisions = new Decisions(
                context.store(),
                context.loop(),
                context.clock(),
                metrics,
                behind,
                this::factPartitions,
                ClusterImage.empty(context.clusterId()),
                context.publisher(),
                this::onApplied,
                this::abortEpoch);
        this.deletions = new TopicDeletionManager(
                reads,
                context.loop(),
                context.publisher(),
                decisions,
                deletionWaiters,
                context.alarms(),
                deletesTopics,
                context.hasBucket());
        this.rollCalls = new RollCalls(decisions, context.publisher());
        this.reassignments = new Reassignments(decisions, rollCalls);
        this.zkReassignments = new ZkReassignments(reads, decisions, reassignments);
        this.zkElections = new ZkElections(reads, decisions);
        this.isrNotifications = new IsrNotifications(reads, decisions);
        LogEndRequests logEnds = new LogEndRequests(decisions, context.publisher(), context.loop(), lifetime);
        this.uncleanRecoveries = new UncleanRecoveries(decisions, logEnds, context.loop(), context.clock(), lifetime);
        this.dismissals = new ReplicaDismissals(decisions, logEnds);
        this.uncleanElections = new UncleanElections(
                decisions, logEnds, context.loop(), context.leaders().unclean());
        this.offlineReplicas = new OfflineReplicas(reads, decisions, this::compareLogs);
        this.topicWatcher =
                new TopicWatcher(context, reads, decisions, logEnds, this::onTopicsAdopted, this::abortEpoch);
        this.suspects = new Suspects(context.loop(), context.publisher(), lifetime, this::isHung, this::readBrokers);
        this.addresses = new AddressWatches(reads, this::readBrokers);
    }

    Decisions decisions() {
        return decisions;
    }

    /** Whether the state of the cluster is known; requests before that cannot be answered. */
    boolean isReady() {
        return ready;
    }

    /** The topics in use that the image lacks until they have an id; a live view. */
    Set<String> topicsWithoutId() {
        return topicWatcher.leftOut();
    }

    Reassignments reassignments() {
        return reassignments;
    }

    UncleanElections uncleanElections() {
        return uncleanElections;
    }

    TopicDeletionManager deletions() {
        return deletions;
    }

    /**
     * Reads the state of the cluster, sends it to every broker, and completes what earlier controllers left incomplete.
     *
     * @param configs a view of all settings; once this controller is ready, changes come through {@link #onConfig}
     */
    void begin(Map<ConfigEntity, Map<String, String>> configs) {
        context.publisher().open(this);
        behind.inherit(elected.facts(), reads, () -> {
            inherited.complete(true);
            read(configs);
        });
    }

    /** See {@link Decisions#whenWritten}, which knows neither the inherited facts nor their writes. */
    void whenWritten(Runnable done) {
        var unused = inherited.thenRun(() -> decisions.whenWritten(done));
    }

    private void read(Map<ConfigEntity, Map<String, String>> configs) {
        MetadataStore store = context.store();
        BrokerReader.read(
                store,
                MetadataStore.NO_WATCH,
                reads.then(brokers -> store.children(
                        StorePaths.DELETE_TOPICS,
                        reads.then(deleting -> new TopicTakeOver(
                                        context.brokerId(), reads, elected, behind.fence(), context.standby())
                                .begin(brokers, decisions::storeDigests, (names, topics) -> {
                                    topicWatcher.expect(names, topics);
                                    onRead(brokers, deleting, configs, topics);
                                })))));
    }

    void end() {
        lifetime.end();
        decisions.end();
        inherited.complete(false);
        rollCalls.end();
        topicWatcher.end();
        deletions.end();
        context.publisher().close();
    }

    private void onRead(
            Map<Integer, BrokerRegistration> brokers,
            List<String> deleting,
            Map<ConfigEntity, Map<String, String>> configs,
            List<StoredTopic> topics) {
        hangs.ifPresent(watch -> watch.watchBrokers(brokers.values()));
        if (!elected.succeedsOwnProcess()) {
            elected.deposed().stream()
                    .mapToObj(brokers::get)
                    .filter(deposed -> deposed != null && !isHung(deposed))
                    .forEach(suspects::add);
            takeOver(brokers, brokers, deleting, configs, topics);
            return;
        }
        // No controller has seen this broker restart. It leaves the ISRs as any other would, since its files may have
        // been replaced meanwhile; but not in favour of brokers that may have died with it.
        Map<Integer, BrokerRegistration> others = new TreeMap<>(brokers);
        others.remove(context.brokerId());
        suspects.probe(others.values(), allKnown -> {
            boolean yields = allKnown && !suspects.without(others).isEmpty();
            takeOver(brokers, yields ? others : brokers, deleting, configs, topics);
        });
    }

    /** @param first the brokers among which the first leaders are elected */
    private void takeOver(
            Map<Integer, BrokerRegistration> brokers,
            Map<Integer, BrokerRegistration> first,
            List<String> deleting,
            Map<ConfigEntity, Map<String, String>> configs,
            List<StoredTopic> topics) {
        ControllerElected change = new ControllerElected(context.brokerId(), elected.epoch());
        decisions.submit(
                ControllerEvent.CONTROLLER_CHANGE,
                "begin of the controller epoch",
                image -> ControllerFailover.begin(
                        change, suspects.without(first), configs, deletesTopics ? deleting : List.of()));
        decisions.submit(
                ControllerEvent.CONTROLLER_CHANGE,
                "all topics",
                image -> ControllerFailover.adoptTopics(image, topics, context.random()),
                stored -> stored.ifPresent(done -> context.publisher().endTakeOver()));
        updateBrokers("brokers that may have lost writes", image -> brokers, this::watchAll);
        reassignments.resume();
        ready = true;
        balanceLater(Math.min(FIRST_BALANCE_MS, context.leaders().balanceIntervalMs()));
    }

    /** Sets the watches, which also finds what changed in the store since it was read. */
    private void watchAll() {
        LOG.info(
                "controller of epoch {} knows {} brokers, {} topics, {} partitions",
                elected.epoch(),
                decisions.image().brokers().size(),
                decisions.image().topics().size(),
                decisions.image().partitionCount());
        watchBrokers();
        topicWatcher.watch();
        deletions.watch();
        zkReassignments.watch();
        zkElections.watch();
        isrNotifications.watch();
        offlineReplicas.watch();
    }

    /** Looks for leaders of the partitions that have no live in-sync replica. */
    private void compareLogs() {
        uncleanRecoveries.recheck();
        uncleanElections.recheck();
    }

    /** Probes a broker that reportedly refuses connections. */
    void suspect(int brokerId) {
        BrokerRegistration broker = decisions.image().brokers().get(brokerId);
        if (broker != null && brokerId != context.brokerId()) {
            context.publisher().probe(broker, result -> {
                if (result == ProbeResult.REFUSED) {
                    onRefused(broker);
                }
            });
        }
    }

    /** A broker refuses connections although it is registered: others lead its partitions until it accepts them. */
    @Override
    public void onRefused(BrokerRegistration broker) {
        BrokerRegistration known = decisions.image().brokers().get(broker.id());
        if (!lifetime.hasEnded() && known != null && known.epoch() == broker.epoch() && suspects.add(known)) {
            updateBrokers("broker " + broker.id() + " refuses connections", ClusterImage::brokers, () -> {});
        }
    }

    /** A broker hangs although it is registered: others lead its partitions until it answers. */
    void onHung(int brokerId) {
        if (ready && decisions.image().brokers().containsKey(brokerId)) {
            updateBrokers("broker " + brokerId + " hangs", ClusterImage::brokers, () -> {});
        }
    }

    /** A broker that hung has answered. */
    void onReturned() {
        if (ready) {
            readBrokers();
        }
    }

    private boolean isHung(BrokerRegistration broker) {
        return hangs.isPresent() && hangs.get().isHung(broker);
    }

    @Override
    public void onReplicaResponse(BrokerRegistration broker, LeaderAndIsrResponse response) {
        offlineReplicas.onReplicaResponse(broker, response);
        if (broker.isMoldau()) {
            uncleanRecoveries.onEpochsRefused(broker.id(), refusedWith(ErrorCode.FENCED_LEADER_EPOCH, response));
            dismissals.onTopicIdsRefused(broker, refusedWith(ErrorCode.INCONSISTENT_TOPIC_ID, response));
        }
    }

    @Override
    public void onReplicaResponse(BrokerRegistration broker, StopReplicaResponse response) {
        offlineReplicas.onReplicaResponse(broker, response);
    }

    /** The partitions of known topics that have this error in a response. */
    private List<TopicPartition> refusedWith(ErrorCode error, LeaderAndIsrResponse response) {
        List<TopicPartition> refused = new ArrayList<>(0);
        for (LeaderAndIsrResponse.LeaderAndIsrTopicError errors : response.topics()) {
            TopicImage topic = decisions.image().topic(errors.topicId());
            for (LeaderAndIsrResponse.LeaderAndIsrPartitionError partition : errors.partitionErrors()) {
                if (topic != null && partition.errorCode() == error.code()) {
                    refused.add(new TopicPartition(topic.name(), partition.partitionIndex()));
                }
            }
        }
        return refused;
    }

    /** The settings of {@code entity} changed. Until the controller is ready it has a view of all of them. */
    void onConfig(ConfigEntity entity, Optional<Map<String, String>> config) {
        if (ready) {
            decisions.submit(
                    ControllerEvent.TOPIC_UNCLEAN_ELECTION_ENABLE,
                    "settings of " + entity.path(),
                    image -> ConfigChange.decide(image, entity, config),
                    uncleanChanged -> {
                        if (uncleanChanged.orElse(false)) {
                            uncleanElections.recheck();
                        }
                    });
        }
    }

    private void balanceLater(long delayMs) {
        if (context.leaders().balanceIntervalMs() > 0) {
            context.loop().schedule(delayMs, lifetime.bind(() -> {
                decisions.submit(ControllerEvent.AUTO_LEADER_BALANCE, "preferred leaders", this::balance);
                balanceLater(context.leaders().balanceIntervalMs());
            }));
        }
    }

    private Decision<Map<TopicPartition, Result<Integer>>> balance(ClusterImage image) {
        return ElectLeaders.decide(
                image, LeaderBalance.imbalanced(image, context.leaders().imbalancePercent()));
    }

    private void onApplied(ClusterImage image) {
        deletions.advance(image);
        rollCalls.advance();
        reassignments.advance(image);
        zkReassignments.advance(image);
        topicWatcher.advance(image);
    }

    private void watchBrokers() {
        readBrokers(lifetime.bind(this::watchBrokers));
    }

    private void readBrokers() {
        readBrokers(MetadataStore.NO_WATCH);
    }

    private void readBrokers(Runnable watch) {
        BrokerReader.read(context.store(), watch, reads.then(registered -> {
            hangs.ifPresent(watcher -> watcher.watchBrokers(registered.values()));
            suspects.onRegistered(registered);
            addresses.onRegistered(registered);
            updateBrokers("brokers " + registered.keySet(), image -> registered, () -> {
                topicWatcher.recheck();
                reassignments.grow(context.replicationFactors());
            });
        }));
    }

    /** Elects leaders for the brokers that are registered, accept connections and do not hang. */
    private void updateBrokers(
            String event, Function<ClusterImage, Map<Integer, BrokerRegistration>> registered, Runnable done) {
        decisions.submit(
                ControllerEvent.LEADER_ELECTION,
                event,
                image -> factPartitions() > 0
                        ? BrokerChange.removeGone(image, suspects.without(registered.apply(image)))
                        : BrokerChange.replaceLeaders(image, suspects.without(registered.apply(image))),
                (image, anyGone) -> BrokerChange.decide(image, suspects.without(registered.apply(image)), anyGone),
                stored -> stored.ifPresent(withoutIsr -> {
                    if (!withoutIsr.isEmpty()) {
                        LOG.warn(
                                "every in-sync replica may have lost records in a crash: once all of them are back, the"
                                        + " one with the longest log leads: {}",
                                withoutIsr);
                    }
                    compareLogs();
                    done.run();
                }));
    }

    /** A successor would apply a fact to a left-out topic too, whose ISRs still name the brokers that died earlier. */
    private int factPartitions() {
        return topicWatcher.hasUnusableNodes() ? 0 : context.factPartitions().getAsInt();
    }

    private void onTopicsAdopted() {
        reassignments.resume();
        compareLogs();
    }

    private void onReadFailure(Outcome<?> failure) {
        LOG.warn("cannot read the state of the cluster: {}", failure);
        abortEpoch();
    }

    private void abortEpoch() {
        if (!lifetime.hasEnded()) {
            end();
            onBroken.accept(this);
        }
    }
}
