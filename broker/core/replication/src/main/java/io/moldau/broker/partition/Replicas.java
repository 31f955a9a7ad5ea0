package io.moldau.broker.partition;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.directory.PartitionDirectory;
import io.moldau.broker.log.store.Disposal;
import io.moldau.broker.log.store.LogStore;
import io.moldau.broker.log.store.ReplicaStatus;
import io.moldau.broker.partition.Departures.Departure;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeLogEndsRequest;
import io.moldau.protocol.message.DescribeLogEndsResponse;
import io.moldau.protocol.message.DescribeLogEndsResponse.LogEndPartitionResult;
import io.moldau.protocol.message.LeaderAndIsrRequest;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrPartitionState;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrTopicState;
import io.moldau.protocol.message.LeaderAndIsrResponse;
import io.moldau.protocol.message.StopReplicaRequest;
import io.moldau.protocol.message.StopReplicaRequest.StopReplicaPartitionState;
import io.moldau.protocol.message.StopReplicaRequest.StopReplicaTopicState;
import io.moldau.protocol.message.StopReplicaResponse;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataPartitionState;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataTopicState;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the controller's requests about this broker's replicas: creates them, changes their roles, removes them.
 * Owned by the loop of the {@link LogStore}; a replica itself changes on the loop of its shard. The requests take
 * turns, and {@link Proof} decides about each log that is given up.
 */
public final class Replicas {

    private static final Logger LOG = LoggerFactory.getLogger(Replicas.class);

    /**
     * Stands for a leader epoch that is not checked: the partition is being deleted, or the controller does not know
     * its epoch.
     */
    private static final int UNCHECKED_EPOCH = -1;

    /** A change of threads for each role would cost more than the role. */
    private static final int ROLES_PER_TASK = 1_000;

    /** The controller's order to stop a replica, and perhaps to delete it. */
    private record Stop(TopicPartition partition, int leaderEpoch, boolean delete) {

        /** Without an epoch, nothing in the order shows that it is not a late one. */
        boolean needsFacts() {
            return delete || leaderEpoch <= UNCHECKED_EPOCH;
        }
    }

    private final LogStore store;
    private final Partitions partitions;
    private final BiConsumer<String, Consumer<TopicConfig>> topicConfigs;
    private final Function<String, TopicConfig> currentConfigs;
    private final TopicFacts.Source facts;
    private final Runnable onLogAhead;
    private final Loop loop;
    private final RefusedReplicas ofOtherTopics;
    private final RefusedReplicas ahead;
    private final RefusedReplicas withoutLog;
    private final RefusedReplicas contradicted;
    private final LostLogs lostLogs;
    private final Departures departures;
    private final Consumer<Divergence> divergences;

    /** The changes that wait for the one under way; each runs its argument when it ends. */
    private final Queue<Consumer<Runnable>> turns = new ArrayDeque<>();

    private boolean busy;

    /** The followers that wait for an empty log; at most one entry for each. */
    private final List<Divergence> diverged = new ArrayList<>();

    /** The leader epoch in which each follower last got an empty log. */
    private final Map<TopicPartition, Integer> copiedAgainIn = new HashMap<>();

    private boolean stopped;

    /**
     * @param topicConfigs reads the configuration of a topic that is new on this broker; is called, and answers, on
     *     {@code loop}
     * @param currentConfigs returns the configuration of a topic as it is known now; called on {@code loop}
     * @param onLogAhead runs on {@code loop} when a log shows that the metadata store has gone back in time
     * @param loop the store's loop
     */
    public Replicas(
            LogStore store,
            Partitions partitions,
            BiConsumer<String, Consumer<TopicConfig>> topicConfigs,
            Function<String, TopicConfig> currentConfigs,
            TopicFacts.Source facts,
            LeaderLog.Source leaders,
            Runnable onLogAhead,
            Alarms alarms,
            Loop loop) {
        this.facts = facts;
        this.divergences = found -> loop.execute(() -> onDiverged(found));
        this.onLogAhead = onLogAhead;
        this.ofOtherTopics = new RefusedReplicas(
                alarms,
                "log-of-other-topic",
                "%s: not served, because the log has another topic id than the cluster's topic",
                "moldau log strays shows these logs; adopt or discard each.");
        this.ahead = new RefusedReplicas(
                alarms,
                "log-ahead-of-store",
                "%s: not served, because the log has a later leader epoch than the metadata store",
                "The leader lacks records of these logs. Stop the brokers and run moldau recover.");
        this.withoutLog = new RefusedReplicas(
                alarms,
                "log-missing",
                "%s: not served, because the log may be in a directory that is offline, unmounted or missing from log.dirs",
                "Bring the directory back and restart the broker; server.log names it, and says how to go on without it.");
        this.contradicted = new RefusedReplicas(
                alarms,
                "leader-contradicts-itself",
                "%s: not copied, because the leader's epochs contradict the records that it has sent",
                "Elect another leader, or stop the leader, delete leader-epoch-checkpoint of the partition and start it.");
        this.lostLogs = new LostLogs(store, alarms, loop);
        this.departures = new Departures(partitions, leaders, loop, () -> inTurn(this::endDepartures));
        this.store = store;
        this.partitions = partitions;
        this.topicConfigs = topicConfigs;
        this.currentConfigs = currentConfigs;
        this.loop = loop;
    }

    public Partitions partitions() {
        return partitions;
    }

    /** The partitions that have begun anew on this broker. */
    public LostLogs lostLogs() {
        return lostLogs;
    }

    /** Adds the replicas whose logs were found on disk. They have no role until the controller assigns one. */
    public void adopt() {
        loop.assertOnLoop();
        for (Log log : store.logs()) {
            PartitionShard shard = partitions.shardOf(log.partition());
            shard.loop().execute(() -> hosted(shard, log));
        }
    }

    private Partition hosted(PartitionShard shard, Log log) {
        Partition partition = shard.find(log.partition());
        return partition != null ? partition : shard.host(log, divergences);
    }

    private void inTurn(Consumer<Runnable> change) {
        loop.assertOnLoop();
        turns.add(change);
        nextTurn();
    }

    /** @param done receives the change's result when the next change may begin */
    private <T> void inTurn(Consumer<Consumer<T>> change, Consumer<T> done) {
        inTurn(end -> change.accept(result -> loop.run(() -> {
            end.run();
            done.accept(result);
        })));
    }

    private void nextTurn() {
        if (busy || turns.isEmpty()) {
            return;
        }
        busy = true;
        Runnable end = () -> {
            busy = false;
            if (!turns.isEmpty()) {
                loop.execute(this::nextTurn);
            }
        };
        try {
            turns.remove().accept(end);
        } catch (RuntimeException e) {
            end.run();
            throw e;
        }
    }

    /**
     * Removes every partition, for a clean shutdown: nothing replicates, leads or waits any more, and the logs may be
     * closed.
     *
     * @param done runs on this loop
     */
    public void shutDown(Runnable done) {
        stopped = true;
        lostLogs.stop();
        departures.stop();
        List<PartitionShard> shards = partitions.shards();
        Gather.each(
                loop,
                shards,
                (shard, gone) -> shard.loop().execute(() -> {
                    shard.shutDown();
                    gone.accept(shard);
                }),
                (List<PartitionShard> all) -> done.run());
    }

    /**
     * Applies LeaderAndIsr of a valid controller.
     *
     * @param reply receives the response on this loop, when every replica has taken its role
     */
    public void applyLeaderAndIsr(LeaderAndIsrRequest request, Consumer<LeaderAndIsrResponse> reply) {
        List<AssignedReplica> assigned = new ArrayList<>();
        for (LeaderAndIsrTopicState topic : request.topicStates()) {
            for (LeaderAndIsrPartitionState state : topic.partitionStates()) {
                PartitionState assignment = PartitionState.of(state);
                assigned.add(new AssignedReplica(
                        new TopicPartition(topic.topicName(), state.partitionIndex()),
                        topic.topicId(),
                        state.isNew() ? ReplicaStatus.NEW : assignment.statusOf(partitions.brokerId()),
                        assignment));
            }
        }
        inTurn(
                done -> assign(assigned, errors -> replaceOtherTopics(assigned, errors, done)),
                (List<ErrorCode> errors) -> {
                    lostLogs.onRequestApplied();
                    reply.accept(ReplicaResponses.leaderAndIsr(request, errors));
                });
    }

    /** A replica with its log, and what receives its outcome on the store's loop. */
    private record RoleChange(Log log, AssignedReplica assigned, Consumer<ErrorCode> done) {}

    private void assign(List<AssignedReplica> assigned, Consumer<List<ErrorCode>> done) {
        Map<PartitionShard, List<RoleChange>> existing = new LinkedHashMap<>();
        Gather.each(
                loop,
                assigned,
                (replica, result) -> {
                    Log log = store.find(replica.partition());
                    // A restored topic may find a log, which must not serve under the defaults until its settings
                    // arrive.
                    if (log == null
                            || (replica.replica() == ReplicaStatus.NEW
                                    && replica.state().adding().isEmpty())) {
                        create(replica, result);
                    } else {
                        existing.computeIfAbsent(partitions.shardOf(log.partition()), first -> new ArrayList<>())
                                .add(new RoleChange(log, replica, result));
                    }
                },
                done);
        existing.forEach((shard, changes) -> {
            for (int from = 0; from < changes.size(); from += ROLES_PER_TASK) {
                apply(shard, changes.subList(from, Math.min(changes.size(), from + ROLES_PER_TASK)));
            }
        });
    }

    private void create(AssignedReplica assigned, Consumer<ErrorCode> done) {
        TopicPartition partition = assigned.partition();
        boolean leads = assigned.state().leader() == partitions.brokerId();
        BiConsumer<LogDir, Runnable> noteLoss = (dir, create) -> lostLogs.beforeCreation(assigned, leads, dir, create);
        topicConfigs.accept(
                partition.topic(),
                config -> store.create(
                        partition, assigned.topicId(), config, assigned.replica(), noteLoss, (log, error) -> {
                            withoutLog.set(partition, error instanceof ApiException);
                            if (error instanceof ApiException) {
                                lostLogs.onRefused(assigned);
                            }
                            if (log != null) {
                                applyMissedConfig(log, config);
                                apply(partitions.shardOf(partition), List.of(new RoleChange(log, assigned, done)));
                            } else {
                                done.accept(
                                        error instanceof ApiException e ? e.error() : ErrorCode.UNKNOWN_SERVER_ERROR);
                            }
                        }));
    }

    /** A change of configuration reaches only existing replicas, so a log that is being created misses it. */
    private void applyMissedConfig(Log log, TopicConfig createdWith) {
        TopicConfig current = currentConfigs.apply(log.partition().topic());
        if (!current.equals(createdWith)) {
            partitions.shardOf(log.partition()).loop().execute(() -> log.configure(current));
        }
    }

    private void apply(PartitionShard shard, List<RoleChange> changes) {
        shard.loop().execute(() -> {
            List<Runnable> reports = new ArrayList<>(changes.size());
            for (RoleChange change : changes) {
                ErrorCode error = apply(shard, change.log(), change.assigned());
                boolean isAhead =
                        error == ErrorCode.STALE_CONTROLLER_EPOCH && isAhead(shard, change.log(), change.assigned());
                reports.add(() -> report(change, error, isAhead));
            }
            loop.run(() -> reports.forEach(Runnable::run));
        });
    }

    private void report(RoleChange change, ErrorCode error, boolean isAhead) {
        TopicPartition partition = change.log().partition();
        ofOtherTopics.set(partition, false);
        if (!Objects.equals(
                copiedAgainIn.get(partition), change.assigned().state().leaderEpoch())) {
            contradicted.set(partition, false);
        }
        ahead.set(partition, isAhead);
        if (isAhead || error == ErrorCode.FENCED_LEADER_EPOCH) {
            onLogAhead.run();
        }
        if (error == ErrorCode.NONE) {
            lostLogs.onRole(change.log(), change.assigned().state(), partitions.brokerId());
        }
        change.done().accept(error);
    }

    private ErrorCode apply(PartitionShard shard, Log log, AssignedReplica assigned) {
        if (!log.dir().isOnline()) {
            return refuseOffline(shard.find(log.partition()), assigned.state());
        } else if (Proof.isOfOtherTopic(log, assigned)) {
            return ErrorCode.INCONSISTENT_TOPIC_ID;
        }
        if (log.topicId() == null && !assigned.topicId().equals(Uuid.ZERO)) {
            log.assignTopicId(assigned.topicId());
        }
        // A topic that is restored from a bucket begins with a later epoch.
        if (assigned.replica() == ReplicaStatus.NEW && assigned.state().leaderEpoch() == 0) {
            hosted(shard, log).presumeUnwritten();
        }
        return isAhead(shard, log, assigned)
                ? ErrorCode.STALE_CONTROLLER_EPOCH
                : hosted(shard, log).apply(assigned.state());
    }

    /**
     * A leader asks the controller for a higher epoch instead. A replica that has had a later role only receives a late
     * request.
     */
    private boolean isAhead(PartitionShard shard, Log log, AssignedReplica assigned) {
        return assigned.state().leader() != partitions.brokerId()
                && Proof.isAhead(log, assigned.state())
                && hosted(shard, log).role().leaderEpoch() < assigned.state().leaderEpoch();
    }

    /** Gives empty logs to the replicas that have found another topic's, if the store confirms their topic. */
    private void replaceOtherTopics(
            List<AssignedReplica> assigned, List<ErrorCode> errors, Consumer<List<ErrorCode>> done) {
        if (!errors.contains(ErrorCode.INCONSISTENT_TOPIC_ID)) {
            done.accept(errors);
            return;
        }
        List<Integer> indexes = IntStream.range(0, assigned.size()).boxed().toList();
        withFacts(
                indexes.stream()
                        .filter(i -> errors.get(i) == ErrorCode.INCONSISTENT_TOPIC_ID)
                        .map(i -> assigned.get(i).partition()),
                topics -> Gather.each(
                        loop,
                        indexes,
                        (Integer i, Consumer<ErrorCode> result) -> {
                            if (errors.get(i) == ErrorCode.INCONSISTENT_TOPIC_ID) {
                                replaceOtherTopic(assigned.get(i), topics, result);
                            } else {
                                result.accept(errors.get(i));
                            }
                        },
                        done));
    }

    private void replaceOtherTopic(AssignedReplica assigned, Map<String, TopicFacts> topics, Consumer<ErrorCode> done) {
        TopicPartition partition = assigned.partition();
        Log log = store.find(partition);
        boolean isCurrent = assigned.topicId().equals(factsOf(partition, topics).id());
        if (log == null || !isCurrent) {
            done.accept(ErrorCode.INCONSISTENT_TOPIC_ID);
            return;
        }
        if (assigned.mayReplaceOtherTopic()) {
            replace(assigned, () -> Proof.ofOtherTopic(log, assigned.topicId()), done);
            return;
        }
        partitions.shardOf(partition).loop().execute(() -> {
            log.hold(true); // the settings under this name are the other topic's
            loop.execute(() -> {
                ofOtherTopics.set(partition, true);
                done.accept(ErrorCode.INCONSISTENT_TOPIC_ID);
            });
        });
    }

    private void withFacts(Stream<TopicPartition> concerned, Consumer<Map<String, TopicFacts>> action) {
        List<String> topics = concerned.map(TopicPartition::topic).distinct().toList();
        if (topics.isEmpty()) {
            action.accept(Map.of());
        } else {
            facts.read(topics, action);
        }
    }

    private static TopicFacts factsOf(TopicPartition partition, Map<String, TopicFacts> topics) {
        return Objects.requireNonNull(topics.get(partition.topic()));
    }

    /** Replaces a replica's log with an empty one. */
    private void replace(AssignedReplica assigned, Supplier<Disposal> disposal, Consumer<ErrorCode> done) {
        remove(assigned.partition(), UNCHECKED_EPOCH, hadRole -> disposal.get(), removed -> {
            if (removed == ErrorCode.NONE && !stopped) {
                lostLogs.forget(assigned.partition());
                create(assigned, done);
            } else {
                done.accept(removed);
            }
        });
    }

    /** A copy that diverges from the leader that it was made from would only become one stray after the other. */
    private void onDiverged(Divergence divergence) {
        TopicPartition partition = divergence.replica().id();
        if (Objects.equals(copiedAgainIn.get(partition), divergence.state().leaderEpoch())) {
            contradicted.set(partition, true);
            return;
        }
        diverged.add(divergence);
        if (diverged.size() == 1) {
            inTurn(end -> {
                List<Divergence> all = List.copyOf(diverged);
                diverged.clear();
                Gather.each(loop, all, this::copyAgain, (List<ErrorCode> errors) -> end.run());
            });
        }
    }

    /** Does nothing if the controller has given the replica another role since: the next leader may have the records. */
    private void copyAgain(Divergence divergence, Consumer<ErrorCode> done) {
        Partition replica = divergence.replica();
        PartitionShard shard = partitions.shardOf(replica.id());
        shard.loop().execute(() -> {
            if (shard.find(replica.id()) != replica
                    || replica.role().leaderEpoch() != divergence.state().leaderEpoch()) {
                done.accept(ErrorCode.NONE);
                return;
            }
            Uuid topicId = Objects.requireNonNullElse(replica.log().topicId(), Uuid.ZERO);
            // As new: the log is not in a directory that is away.
            var assigned = new AssignedReplica(replica.id(), topicId, ReplicaStatus.NEW, divergence.state());
            replace(assigned, () -> Disposal.setAside(divergence.reason()), error -> {
                if (error == ErrorCode.NONE) {
                    copiedAgainIn.put(replica.id(), divergence.state().leaderEpoch());
                }
                done.accept(error);
            });
        });
    }

    /** Tells the controller that this replica is offline. If it led before, another replica leads now. */
    private static ErrorCode refuseOffline(@Nullable Partition partition, PartitionState state) {
        if (partition != null && state.leaderEpoch() > partition.role().leaderEpoch()) {
            partition.becomeUnassigned();
        }
        return ErrorCode.KAFKA_STORAGE_ERROR;
    }

    /**
     * Applies StopReplica of a valid controller: the replicas stop serving, and with {@code deletePartition} their logs
     * are deleted or set aside.
     *
     * @param reply receives the response on this loop, when a partition of the same name could be created again.
     *     The log of a partition that lives on elsewhere goes later: see {@link Departures}
     */
    public void stop(StopReplicaRequest request, Consumer<StopReplicaResponse> reply) {
        List<Stop> stops = new ArrayList<>();
        for (StopReplicaTopicState topic : request.topicStates()) {
            for (StopReplicaPartitionState state : topic.partitionStates()) {
                stops.add(new Stop(
                        new TopicPartition(topic.topicName(), state.partitionIndex()),
                        state.leaderEpoch(),
                        state.deletePartition()));
            }
        }
        stop(
                stops,
                errors -> reply.accept(ReplicaResponses.stopReplica(
                        stops.stream().map(Stop::partition).toList(), errors)));
    }

    private void stop(List<Stop> stops, Consumer<List<ErrorCode>> done) {
        inTurn(
                stoppedAll -> withFacts(
                        stops.stream().filter(Stop::needsFacts).map(Stop::partition),
                        topics -> Gather.each(loop, stops, (stop, result) -> stop(stop, topics, result), stoppedAll)),
                done);
    }

    private void stop(Stop stop, Map<String, TopicFacts> topics, Consumer<ErrorCode> done) {
        TopicPartition partition = stop.partition();
        if (stop.needsFacts()
                && Proof.isWanted(factsOf(partition, topics), partition.partition(), partitions.brokerId())) {
            LOG.warn("{}: ignores an order to remove the replica, which the metadata store still has", partition);
            done.accept(ErrorCode.FENCED_LEADER_EPOCH);
            return;
        }
        if (stop.delete() && factsOf(partition, topics).deleting()) {
            lostLogs.forget(partition);
        }
        Log log = store.find(partition);
        remove(
                partition,
                stop.leaderEpoch(),
                stop.delete()
                        ? hadRole -> Proof.ofRemoval(log, factsOf(partition, topics), stop.leaderEpoch(), hadRole)
                        : null,
                done);
    }

    /** Reads the store again: the topic may have been deleted, or the partition have come back. */
    private void endDepartures(Runnable end) {
        List<Departure> compared = departures.takeCompared();
        withFacts(
                compared.stream().map(departure -> departure.replica.id()),
                topics -> Gather.each(
                        loop,
                        compared,
                        (departure, done) -> endDeparture(departure, factsOf(departure.replica.id(), topics), done),
                        (List<ErrorCode> errors) -> end.run()));
    }

    private void endDeparture(Departure departure, TopicFacts topic, Consumer<ErrorCode> done) {
        Partition replica = departure.replica;
        PartitionShard shard = partitions.shardOf(replica.id());
        Disposal compared = departure.verdict;
        shard.loop().execute(() -> {
            boolean isOver = shard.find(replica.id()) != replica
                    || replica.role().leaderEpoch() != departure.roleEpoch
                    || Proof.isWanted(topic, replica.id().partition(), partitions.brokerId());
            Disposal stored = isOver ? null : Proof.ofRemoval(replica.log(), topic, departure.leaderEpoch, true);
            // A topic that is gone takes nothing from what its leader has just shown.
            Disposal verdict = stored == null || (topic.node() == null && compared != null) ? compared : stored;
            if (!isOver && verdict != null) {
                shard.remove(replica);
                loop.execute(() -> dispose(replica.id(), verdict, done));
                return;
            }
            loop.execute(() -> {
                if (isOver) {
                    departures.forget(replica.id());
                } else {
                    departures.compare(departure);
                }
                done.accept(ErrorCode.NONE);
            });
        });
    }

    /**
     * Removes replicas that were reassigned to other brokers while this one was down, when StopReplica could not reach
     * it. Keeps a replica as long as no other broker leads the partition, since it may be the last copy.
     *
     * @param request one that was applied, and is newer than the roles of the replicas that it names
     * @param done runs on this loop, at once when there are none
     */
    public void deleteStrays(UpdateMetadataRequest request, int brokerId, Runnable done) {
        List<Stop> strays = new ArrayList<>(0);
        for (UpdateMetadataTopicState topic : request.topicStates()) {
            for (UpdateMetadataPartitionState state : topic.partitionStates()) {
                TopicPartition partition = new TopicPartition(topic.topicName(), state.partitionIndex());
                boolean othersLead = state.leader() >= 0 && state.leader() != brokerId;
                if (othersLead && !state.replicas().contains(brokerId) && store.find(partition) != null) {
                    strays.add(new Stop(partition, state.leaderEpoch(), true));
                }
            }
        }
        if (strays.isEmpty()) {
            done.run();
        } else {
            stop(strays, errors -> done.run());
        }
    }

    /**
     * Sets the log of a replica aside at an operator's request. The next LeaderAndIsr creates an empty one.
     *
     * @param reason a phrase for the operator
     * @param done runs on this loop; receives NONE also if there is no log
     */
    public void setAside(TopicPartition partition, String reason, Consumer<ErrorCode> done) {
        lostLogs.forget(partition);
        inTurn(removed -> remove(partition, UNCHECKED_EPOCH, hadRole -> Disposal.setAside(reason), removed), done);
    }

    /**
     * Makes a stray the log of a replica, and sets the present log aside. All its records count as acknowledged. The
     * replica has no role until the next LeaderAndIsr.
     *
     * @param logDir as in {@code log.dirs}
     * @param directory a stray that the caller has found there, or the directory of the present log
     * @param topicId replaces the log's
     * @param done runs on this loop
     */
    public void adopt(
            TopicPartition partition, String logDir, String directory, Uuid topicId, Consumer<ErrorCode> done) {
        LogDir dir = store.directories().stream()
                .filter(each -> each.name().equals(logDir) && each.isOnline())
                .findFirst()
                .orElse(null);
        Log present = store.find(partition);
        if (dir == null) {
            done.accept(ErrorCode.LOG_DIR_NOT_FOUND);
        } else if (!directory.equals(PartitionDirectory.nameOf(partition))) {
            // Outside the turn: recovery takes time, and the store keeps the order for this partition.
            setAside(partition, "an operator adopted " + directory + " in its place", removed -> {
                if (removed == ErrorCode.NONE) {
                    TopicConfig config = currentConfigs.apply(partition.topic());
                    store.adopt(partition, dir, directory, topicId, config, (log, error) -> {
                        if (log != null) {
                            applyMissedConfig(log, config);
                        }
                        onAdopted(log, topicId, done);
                    });
                } else {
                    done.accept(removed);
                }
            });
        } else {
            inTurn(
                    adopted -> onAdopted(present != null && present.dir() == dir ? present : null, topicId, adopted),
                    done);
        }
    }

    private void onAdopted(@Nullable Log log, Uuid topicId, Consumer<ErrorCode> done) {
        if (log == null || !log.dir().isOnline() || store.find(log.partition()) != log) {
            done.accept(ErrorCode.KAFKA_STORAGE_ERROR);
            return;
        }
        PartitionShard shard = partitions.shardOf(log.partition());
        shard.loop().execute(() -> {
            // A new partition: the epochs of the former one may be another topic's.
            shard.remove(hosted(shard, log));
            hosted(shard, log);
            if (!topicId.equals(Uuid.ZERO)) {
                log.assignTopicId(topicId);
            }
            log.setHighWatermark(log.endOffset());
            loop.execute(() -> done.accept(ErrorCode.NONE));
        });
    }

    /**
     * Reports the log end offsets of the requested replicas.
     *
     * @param reply receives the response on this loop
     */
    public void describeLogEnds(DescribeLogEndsRequest request, Consumer<DescribeLogEndsResponse> reply) {
        List<TopicPartition> ids = request.topics().stream()
                .flatMap(topic -> topic.partitions().stream().map(number -> new TopicPartition(topic.name(), number)))
                .toList();
        Gather<LogEndPartitionResult> ends =
                new Gather<>(loop, ids.size(), all -> reply.accept(ReplicaResponses.logEnds(request, all)));
        boolean mayHideLogs = store.mayHideLogs();
        partitions.forEach(ids, (shard, index) -> {
            TopicPartition id = ids.get(index);
            ends.put(index, ReplicaResponses.logEnd(id.partition(), shard.find(id), mayHideLogs));
        });
    }

    /**
     * Any thread may call.
     *
     * @param disposal asked on the loop of the log, with whether the replica has had a role, and answers null
     *     to have the log compared with the leader's; null if the log stays in use
     * @param done runs on this loop
     */
    private void remove(
            TopicPartition id,
            int leaderEpoch,
            @Nullable Function<Boolean, @Nullable Disposal> disposal,
            Consumer<ErrorCode> done) {
        PartitionShard shard = partitions.shardOf(id);
        shard.loop().execute(() -> {
            Partition partition = shard.find(id);
            if (partition != null
                    && leaderEpoch > UNCHECKED_EPOCH
                    && leaderEpoch < partition.role().leaderEpoch()) {
                loop.execute(() -> done.accept(ErrorCode.FENCED_LEADER_EPOCH));
            } else if (disposal == null) {
                if (partition != null) {
                    partition.becomeUnassigned();
                }
                loop.execute(() -> done.accept(ErrorCode.NONE));
            } else {
                Disposal verdict =
                        disposal.apply(partition != null && partition.role().leaderEpoch() >= 0);
                if (verdict == null) {
                    depart(partition, leaderEpoch, done);
                    return;
                } else if (partition != null) {
                    shard.remove(partition);
                }
                loop.execute(() -> dispose(id, verdict, done));
            }
        });
    }

    /** On the loop of the replica. A log without one, or in a failed directory, waits for the next start. */
    private void depart(@Nullable Partition replica, int leaderEpoch, Consumer<ErrorCode> done) {
        if (replica != null) {
            replica.becomeUnassigned();
            replica.log().hold(true);
        }
        Departure departure =
                replica == null || !replica.log().dir().isOnline() ? null : new Departure(replica, leaderEpoch);
        loop.execute(() -> {
            if (departure != null && !stopped) {
                departures.add(departure);
            }
            done.accept(departure == null ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.NONE);
        });
    }

    private void dispose(TopicPartition id, Disposal disposal, Consumer<ErrorCode> done) {
        Stream.of(ofOtherTopics, ahead, withoutLog, contradicted).forEach(refused -> refused.set(id, false));
        lostLogs.onRemoved(id);
        departures.forget(id);
        copiedAgainIn.remove(id);
        store.delete(
                id, disposal, error -> done.accept(error == null ? ErrorCode.NONE : ErrorCode.KAFKA_STORAGE_ERROR));
    }
}
