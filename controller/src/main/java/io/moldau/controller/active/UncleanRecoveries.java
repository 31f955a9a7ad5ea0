package io.moldau.controller.active;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.policy.Decision;
import io.moldau.controller.policy.UncleanRecovery;
import io.moldau.controller.policy.UncleanRecovery.LogEnd;
import io.moldau.controller.publish.Publisher;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeLogEndsResponse;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Lifetime;
import io.moldau.protocol.runtime.Loop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests the log end offsets of partitions whose in-sync replicas have all crashed, with one request for each
 * broker, and elects the longest log. Lives on the controller's loop, for one controller epoch; the next controller
 * finds the same partitions in the store and asks again.
 */
final class UncleanRecoveries {

    private static final Logger LOG = LoggerFactory.getLogger(UncleanRecoveries.class);

    /** How long a partition waits for replicas outside its last known ISR; the default of KIP-966. */
    private static final int MAX_WAIT_MS = 300_000;

    private final Decisions decisions;
    private final Publisher publisher;
    private final Loop loop;
    private final Clock clock;
    private final Lifetime lifetime;

    /** When each partition began to wait for replicas outside its last known ISR, on the monotonic clock. */
    private final Map<TopicPartition, Long> sinceMs = new HashMap<>();

    /** The responses to the latest requests. Earlier responses are ignored: a broker may have restarted since. */
    private Map<Integer, Map<TopicPartition, LogEnd>> logs = new HashMap<>();

    /** @param lifetime of the controller epoch */
    UncleanRecoveries(Decisions decisions, Publisher publisher, Loop loop, Clock clock, Lifetime lifetime) {
        this.decisions = decisions;
        this.publisher = publisher;
        this.loop = loop;
        this.clock = clock;
        this.lifetime = lifetime;
    }

    /** To be called when brokers have come or gone, or replicas have gone offline. */
    void recheck() {
        ClusterImage image = decisions.image();
        Map<Integer, Map<TopicPartition, LogEnd>> answers = new HashMap<>();
        logs = answers;
        Map<Integer, List<TopicPartition>> toCompare = UncleanRecovery.logsToCompare(image);
        await(toCompare.values().stream().flatMap(List::stream).collect(Collectors.toSet()));
        toCompare.forEach((id, partitions) -> {
            BrokerRegistration broker = image.brokers().get(id);
            if (broker != null) {
                publisher.describeLogEnds(image, broker, partitions, response -> {
                    answers.put(id, logEnds(broker, response));
                    elect(partitions, answers);
                });
            }
        });
    }

    /** Asks again when the partitions have waited long enough. */
    private void await(Set<TopicPartition> partitions) {
        sinceMs.keySet().retainAll(partitions);
        if (sinceMs.size() < partitions.size()) {
            long nowMs = clock.monotonicMs();
            partitions.forEach(partition -> sinceMs.putIfAbsent(partition, nowMs));
            loop.schedule(MAX_WAIT_MS, lifetime.bind(this::recheck));
        }
    }

    private boolean hasWaited(TopicPartition partition) {
        long nowMs = clock.monotonicMs();
        return nowMs - sinceMs.getOrDefault(partition, nowMs) >= MAX_WAIT_MS;
    }

    private static Map<TopicPartition, LogEnd> logEnds(BrokerRegistration broker, DescribeLogEndsResponse response) {
        Map<TopicPartition, LogEnd> logEnds = new HashMap<>();
        if (response.errorCode() != ErrorCode.NONE.code()) {
            LOG.warn("broker {} does not say where its logs end: {}", broker.id(), ErrorCode.of(response.errorCode()));
        }
        response.topics()
                .forEach(topic -> topic.partitions().stream()
                        .filter(partition -> partition.errorCode() == ErrorCode.NONE.code())
                        .forEach(partition -> logEnds.put(
                                new TopicPartition(topic.name(), partition.partition()),
                                new LogEnd(
                                        partition.lastLeaderEpoch(),
                                        partition.endOffset(),
                                        partition.minInSyncReplicas()))));
        return logEnds;
    }

    @SuppressWarnings("ReferenceEquality") // each check has a map of its own
    private void elect(List<TopicPartition> partitions, Map<Integer, Map<TopicPartition, LogEnd>> answers) {
        decisions.submit(
                ControllerEvent.LEADER_ELECTION,
                "the longest logs of " + partitions.size() + " partitions",
                image -> logs == answers
                        ? UncleanRecovery.decide(image, partitions, answers, this::hasWaited)
                        : Decision.none(Map.<TopicPartition, Integer>of()),
                elected -> elected.filter(leaders -> !leaders.isEmpty()).ifPresent(leaders -> {
                    answers.values().forEach(logEnds -> logEnds.keySet().removeAll(leaders.keySet()));
                    sinceMs.keySet().removeAll(leaders.keySet());
                    LOG.warn(
                            "every in-sync replica had crashed with its machine: the longest log leads, and records that"
                                    + " no disk has are lost: {}",
                            leaders);
                }));
    }
}
