package io.moldau.controller.policy;

import io.moldau.config.TopicConfig;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Elects the longest log among the live replicas of a partition that has no live in-sync replica, because an operator
 * or {@code unclean.leader.election.enable} accepts the loss of what only the others have (KIP-106).
 */
public final class UncleanElection {

    /** What the controller knows of a replica; the id stands for it in DescribeElection. */
    public enum Status {
        HAS_LOG(0),
        /** Its broker has no log of this topic. */
        NO_LOG(1),
        /** Its broker is not alive. */
        AWAY(2),
        /** Its broker cannot read the log. */
        OFFLINE(3),
        /** Its broker is Kafka, which has no DescribeLogEnds. */
        NOT_ASKED(4),
        /** Its broker has not answered. */
        SILENT(5);

        private final byte id;

        Status(int id) {
            this.id = (byte) id;
        }

        public byte id() {
            return id;
        }
    }

    /**
     * One replica.
     *
     * @param wasInSync whether it is in the last known ISR
     * @param log {@link LogEnd#NONE} unless the status is {@link Status#HAS_LOG}
     */
    public record Candidate(int brokerId, Status status, boolean wasInSync, LogEnd log) {}

    /**
     * The outcome of an election that has not been stored.
     *
     * @param candidates all replicas, the preferred leader first; none if the partition needs no election
     */
    public record Plan(Result<Integer> leader, List<Candidate> candidates) {}

    private UncleanElection() {}

    /**
     * The partitions whose settings ask for an unclean election now.
     *
     * @param byDefault whether the controller's properties allow it; dynamic settings of the topic, the controller or
     *     all brokers take precedence
     */
    public static List<TopicPartition> due(ClusterImage image, boolean byDefault) {
        List<TopicPartition> due = new ArrayList<>();
        for (TopicImage topic : image.topics().values()) {
            if (isEnabled(image, topic.name(), byDefault)) {
                topic.partitions().keySet().stream()
                        .map(number -> new TopicPartition(topic.name(), number))
                        .filter(key -> isDue(image, key))
                        .forEach(due::add);
            }
        }
        return due;
    }

    private static boolean isEnabled(ClusterImage image, String topic, boolean byDefault) {
        return Stream.of(
                        ConfigEntity.topic(topic),
                        ConfigEntity.broker(image.controllerId()),
                        ConfigEntity.defaultBroker())
                .flatMap(entity -> TopicConfig.uncleanLeaderElection(image.config(entity)).stream())
                .findFirst()
                .orElse(byDefault);
    }

    private static boolean isDue(ClusterImage image, TopicPartition key) {
        PartitionImage partition = Reassignment.find(image, key);
        LeaderAndIsr now = partition == null ? null : partition.leadership();
        return now != null && !now.hasLeader() && !now.isSuspended();
    }

    /** Those of the partitions that have no leader, by the brokers that can say where their logs end. */
    public static Map<Integer, List<TopicPartition>> logsToCompare(
            ClusterImage image, Collection<TopicPartition> partitions) {
        Map<Integer, List<TopicPartition>> byBroker = new TreeMap<>();
        for (TopicPartition key : new LinkedHashSet<>(partitions)) {
            PartitionImage partition = Reassignment.find(image, key);
            if (partition != null
                    && partition.leadership() != null
                    && !partition.leadership().hasLeader()) {
                for (int id : partition.replicas()) {
                    BrokerRegistration broker = image.brokers().get(id);
                    if (broker != null && broker.isMoldau()) {
                        byBroker.computeIfAbsent(id, none -> new ArrayList<>()).add(key);
                    }
                }
            }
        }
        return byBroker;
    }

    /** What {@link #request} would do, in the order of {@code partitions}, each once. */
    public static Map<TopicPartition, Plan> plan(
            ClusterImage image, Collection<TopicPartition> partitions, LogEnds logs) {
        Map<TopicPartition, Plan> plans = new LinkedHashMap<>();
        partitions.forEach(key -> plans.put(key, plan(image, key, logs, true)));
        return plans;
    }

    /**
     * Decides on the request of an operator. It fails for a partition with a live replica that has not answered: that
     * log may be the longest. A result holds the new leader; the order is that of {@code partitions}, each once.
     */
    public static Decision<Map<TopicPartition, Result<Integer>>> request(
            ClusterImage image, Collection<TopicPartition> partitions, LogEnds logs) {
        return decide(image, partitions, logs, true);
    }

    /**
     * Decides on those of the partitions that are still {@link #due}.
     *
     * @param waits whether a live replica that has not answered delays the election
     */
    public static Decision<Map<TopicPartition, Result<Integer>>> automatic(
            ClusterImage image, Collection<TopicPartition> partitions, boolean byDefault, LogEnds logs, boolean waits) {
        List<TopicPartition> due = partitions.stream()
                .filter(key -> isDue(image, key) && isEnabled(image, key.topic(), byDefault))
                .toList();
        return decide(image, due, logs, waits);
    }

    private static Decision<Map<TopicPartition, Result<Integer>>> decide(
            ClusterImage image, Collection<TopicPartition> partitions, LogEnds logs, boolean waits) {
        LeaderChanges changes = new LeaderChanges();
        Map<TopicPartition, Result<Integer>> results = new LinkedHashMap<>();
        for (TopicPartition key : new LinkedHashSet<>(partitions)) {
            Plan plan = plan(image, key, logs, waits);
            results.put(key, plan.leader());
            Integer leader = plan.leader().value();
            if (leader != null) {
                PartitionImage partition = Objects.requireNonNull(Reassignment.find(image, key));
                LeaderAndIsr now = Objects.requireNonNull(partition.leadership());
                int used = LogEnd.usedEpoch(
                        now, plan.candidates().stream().map(Candidate::log).toList());
                LeaderAndIsr next = now.isr().contains(leader)
                        ? now.next(leader, List.of(leader), image.controllerEpoch())
                        : now.uncleanly(leader, image.controllerEpoch());
                changes.add(key, partition, next.above(used));
            }
        }
        return changes.answer(results);
    }

    private static Plan plan(ClusterImage image, TopicPartition key, LogEnds logs, boolean waits) {
        PartitionImage partition = Reassignment.find(image, key);
        LeaderAndIsr now = partition == null ? null : partition.leadership();
        if (partition == null) {
            return none(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no such partition");
        } else if (now == null) {
            return none(ErrorCode.LEADER_NOT_AVAILABLE, "the partition never had a leader");
        } else if (now.hasLeader()) {
            return none(ErrorCode.ELECTION_NOT_NEEDED, "broker " + now.leader() + " leads already");
        }
        List<Candidate> candidates = partition.replicas().stream()
                .map(id -> candidate(image, key, now, id, logs))
                .toList();
        return new Plan(choose(candidates, waits), candidates);
    }

    private static Plan none(ErrorCode error, String message) {
        return new Plan(Result.rejected(error, message), List.of());
    }

    private static Candidate candidate(ClusterImage image, TopicPartition key, LeaderAndIsr now, int id, LogEnds logs) {
        boolean wasInSync = now.isr().contains(id) || now.lastInSync().contains(id);
        BrokerRegistration broker = image.brokers().get(id);
        LogEnd log = logs.of(image, id, key);
        Status status;
        if (broker == null) {
            status = Status.AWAY;
        } else if (LogEnd.NONE.equals(log)) {
            status = Status.NO_LOG;
        } else if (!image.canServe(key.topic(), key.partition()).test(id)) {
            status = Status.OFFLINE;
        } else if (log != null) {
            return new Candidate(id, Status.HAS_LOG, wasInSync, log);
        } else if (!broker.isMoldau()) {
            status = Status.NOT_ASKED;
        } else {
            status = logs.holds(image, id, key) ? Status.OFFLINE : Status.SILENT;
        }
        return new Candidate(id, status, wasInSync, LogEnd.NONE);
    }

    /**
     * A log of unknown length leads only if the longest known one is empty, or was not in sync while the unknown one
     * was.
     */
    private static Result<Integer> choose(List<Candidate> candidates, boolean waits) {
        Map<Integer, LogEnd> known = new LinkedHashMap<>();
        Candidate unknown = null;
        for (Candidate each : candidates) {
            if (each.status() == Status.SILENT && waits) {
                return Result.rejected(
                        ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
                        "broker " + each.brokerId()
                                + " has not said where its log ends, and it may be the longest: try again, or stop that broker");
            } else if (each.status() == Status.HAS_LOG) {
                known.put(each.brokerId(), each.log());
            } else if ((each.status() == Status.NOT_ASKED || each.status() == Status.SILENT)
                    && (unknown == null || (each.wasInSync() && !unknown.wasInSync()))) {
                unknown = each;
            }
        }
        int longest = LogEnd.longest(known).orElse(LeaderAndIsr.NO_LEADER);
        Candidate best = candidates.stream()
                .filter(each -> each.brokerId() == longest)
                .findFirst()
                .orElse(null);
        if (unknown != null
                && (best == null || best.log().endOffset() == 0 || (unknown.wasInSync() && !best.wasInSync()))) {
            return Result.of(unknown.brokerId());
        } else if (best != null) {
            return Result.of(longest);
        }
        return Result.rejected(
                ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
                candidates.stream().allMatch(each -> each.status() == Status.AWAY)
                        ? "none of the replicas is alive"
                        : "no live replica has a log of this topic");
    }
}
