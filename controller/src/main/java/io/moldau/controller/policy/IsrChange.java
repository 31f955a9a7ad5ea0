package io.moldau.controller.policy;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterChange.IsrSet;
import io.moldau.controller.cluster.ClusterChange.PartitionsSet;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.LeaderRecoveryState;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides on the ISR that leaders propose. The order of checks is Kafka's, because a leader acts upon the first
 * error. A leader can repeat a request without harm after its answer was lost.
 */
public final class IsrChange {

    private final ClusterImage image;
    private final Set<TopicPartition> seen = new HashSet<>();
    private final Map<String, List<PartitionImage>> changed = new LinkedHashMap<>();
    private final Decision.Builder builder = new Decision.Builder();

    private IsrChange(ClusterImage image) {
        this.image = image;
    }

    /**
     * Answers each request separately, in order. All of them are rejected when their sender is not registered with
     * this epoch: other leaders may have been elected in the meantime.
     *
     * @param leftOut topics that the store has and the image lacks. Their leaders have to repeat their proposals: one
     *     that hears of an unknown topic proposes nothing more in its epoch.
     */
    public static Decision<Result<List<IsrChangeResult>>> decide(
            ClusterImage image, int brokerId, long brokerEpoch, List<IsrChangeRequest> requests, Set<String> leftOut) {
        BrokerRegistration sender = image.brokers().get(brokerId);
        if (sender == null || sender.epoch() != brokerEpoch) {
            return Decision.none(Result.rejected(
                    ErrorCode.STALE_BROKER_EPOCH,
                    "broker " + brokerId + " is not registered with epoch " + brokerEpoch));
        }
        IsrChange change = new IsrChange(image);
        List<IsrChangeResult> answers = new ArrayList<>(requests.size());
        requests.forEach(request -> answers.add(
                change.mayConcern(request, leftOut)
                        ? rejected(ErrorCode.UNKNOWN_SERVER_ERROR)
                        : change.decide(request)));
        change.changed.forEach((topic, partitions) -> change.builder.change(new IsrSet(topic, partitions)));
        return change.builder.answer(Result.of(answers));
    }

    /**
     * Applies the newer ISRs that leaders wrote directly to the store, and deletes their
     * notifications.
     */
    public static Decision<Boolean> adopt(
            ClusterImage image, List<StoredTopic> topics, Collection<String> notifications) {
        Decision.Builder builder = new Decision.Builder();
        notifications.forEach(builder::discard);
        for (StoredTopic stored : topics) {
            List<PartitionImage> newer = new ArrayList<>();
            stored.leaderships().forEach((number, leadership) -> {
                PartitionImage known = Reassignment.find(image, new TopicPartition(stored.name(), number));
                if (known != null
                        && known.leadership() != null
                        && known.leadership().partitionEpoch() < leadership.partitionEpoch()) {
                    newer.add(known.with(leadership));
                }
            });
            if (!newer.isEmpty()) {
                builder.change(new IsrSet(stored.name(), newer));
            }
        }
        return builder.answer(true);
    }

    /** Any unknown id may be one that a node has lost. */
    private boolean mayConcern(IsrChangeRequest request, Set<String> leftOut) {
        return request.isByName()
                ? leftOut.contains(request.topicName())
                : !leftOut.isEmpty() && image.topic(request.topicId()) == null;
    }

    private IsrChangeResult decide(IsrChangeRequest request) {
        TopicImage topic = request.isByName() ? image.topic(request.topicName()) : image.topic(request.topicId());
        if (topic == null) {
            return rejected(request.isByName() ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.UNKNOWN_TOPIC_ID);
        }
        PartitionImage partition = topic.partition(request.partition());
        if (partition == null
                || partition.leadership() == null
                || image.deleting().contains(topic.name())) {
            return rejected(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        }
        LeaderAndIsr now = partition.leadership();
        Optional<ErrorCode> outcome = check(topic.name(), request, now);
        boolean fences = request.isByName() && outcome.equals(Optional.of(ErrorCode.INELIGIBLE_REPLICA));
        if (outcome.isPresent() && !fences) {
            return new IsrChangeResult(outcome.get(), outcome.get() == ErrorCode.NONE ? now : null);
        } else if (!seen.add(new TopicPartition(topic.name(), request.partition()))) {
            return rejected(ErrorCode.INVALID_REQUEST);
        } else if (fences) {
            return fence(topic.name(), partition, now);
        }
        LeaderAndIsr next =
                now.withIsr(request.isr(), LeaderRecoveryState.forId(request.recoveryState()), image.controllerEpoch());
        builder.write(PartitionWrites.update(topic.name(), request.partition(), next));
        changed.computeIfAbsent(topic.name(), name -> new ArrayList<>()).add(partition.with(next));
        return new IsrChangeResult(ErrorCode.NONE, next);
    }

    /**
     * A leader of Kafka 2.8 withdraws no refused proposal until it gets a new leader epoch, and meanwhile acknowledges no
     * record that the proposed member lacks.
     */
    private IsrChangeResult fence(String topic, PartitionImage partition, LeaderAndIsr now) {
        LeaderAndIsr next = now.next(now.leader(), now.isr(), image.controllerEpoch());
        builder.write(PartitionWrites.update(topic, partition.partition(), next));
        builder.change(new PartitionsSet(topic, List.of(partition.with(next)), false));
        return rejected(ErrorCode.FENCED_LEADER_EPOCH);
    }

    /**
     * The answer that needs no write: an error, or NONE if the ISR is already as proposed. Empty when the ISR changes.
     */
    private Optional<ErrorCode> check(String topic, IsrChangeRequest request, LeaderAndIsr now) {
        if (request.leaderEpoch() > now.leaderEpoch() || request.partitionEpoch() > now.partitionEpoch()) {
            // Only a newer controller can have raised these epochs.
            return Optional.of(ErrorCode.NOT_CONTROLLER);
        } else if (request.leaderEpoch() < now.leaderEpoch()) {
            return Optional.of(ErrorCode.FENCED_LEADER_EPOCH);
        } else if (request.isr().equals(now.isr())
                && request.recoveryState() == now.recoveryState().id()) {
            return Optional.of(ErrorCode.NONE);
        } else if (request.partitionEpoch() < now.partitionEpoch()) {
            return Optional.of(ErrorCode.INVALID_UPDATE_VERSION);
        } else if (!isValid(request, now)) {
            return Optional.of(ErrorCode.INVALID_REQUEST);
        }
        return request.isr().stream().allMatch(member -> isEligible(topic, member, request, now))
                ? Optional.empty()
                : Optional.of(ErrorCode.INELIGIBLE_REPLICA);
    }

    /**
     * A follower that was in sync before it restarted may have lost records since, so the broker epoch that the leader
     * saw must be the current one (KIP-903). A broker in controlled shutdown keeps its place in an ISR: where it still
     * leads, another replica has to join the ISR before it can take over. It may even join
     * the ISR of an old leader, which would propose it again in each new epoch.
     */
    private boolean isEligible(String topic, int member, IsrChangeRequest request, LeaderAndIsr now) {
        BrokerRegistration broker = image.brokers().get(member);
        Long seenEpoch = request.brokerEpochs().get(member);
        return broker != null
                && image.canServe(topic, request.partition()).test(member)
                && (image.isActive(member) || now.isr().contains(member) || request.isByName())
                && (seenEpoch == null || seenEpoch == broker.epoch());
    }

    private static boolean isValid(IsrChangeRequest request, LeaderAndIsr now) {
        boolean recovering = request.recoveryState() == LeaderRecoveryState.RECOVERING.id();
        boolean known = recovering || request.recoveryState() == LeaderRecoveryState.RECOVERED.id();
        boolean recoversAgain = recovering && now.recoveryState() == LeaderRecoveryState.RECOVERED;
        return known
                && !recoversAgain
                && !(recovering && request.isr().size() > 1)
                && request.isr().contains(now.leader());
    }

    private static IsrChangeResult rejected(ErrorCode error) {
        return new IsrChangeResult(error, null);
    }
}
