package io.moldau.controller.active;

import io.moldau.controller.policy.LogEnds;
import io.moldau.controller.policy.UncleanRecovery;
import io.moldau.protocol.api.TopicPartition;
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
    private final LogEndRequests requests;
    private final Loop loop;
    private final Clock clock;
    private final Lifetime lifetime;

    /** When each partition began to wait for replicas outside its last known ISR, on the monotonic clock. */
    private final Map<TopicPartition, Long> sinceMs = new HashMap<>();

    private int round;

    /** @param lifetime of the controller epoch */
    UncleanRecoveries(Decisions decisions, LogEndRequests requests, Loop loop, Clock clock, Lifetime lifetime) {
        this.decisions = decisions;
        this.requests = requests;
        this.loop = loop;
        this.clock = clock;
        this.lifetime = lifetime;
    }

    /** To be called when brokers have come or gone, or replicas have gone offline. */
    void recheck() {
        Map<Integer, List<TopicPartition>> toCompare = UncleanRecovery.logsToCompare(decisions.image());
        await(toCompare.values().stream().flatMap(List::stream).collect(Collectors.toSet()));
        int thisRound = ++round;
        requests.ask(toCompare, (id, logs) -> elect(toCompare.getOrDefault(id, List.of()), logs, thisRound));
    }

    /** A broker has refused its epoch in these partitions: looks for leaders whose log has a higher one. */
    void onEpochsRefused(int brokerId, List<TopicPartition> refused) {
        if (!refused.isEmpty()) {
            requests.ask(Map.of(brokerId, refused), (id, logs) -> raiseEpochs(id, refused, logs));
        }
    }

    private void raiseEpochs(int brokerId, List<TopicPartition> refused, LogEnds logs) {
        decisions.submit(
                ControllerEvent.LEADER_ELECTION,
                "leader epochs that broker " + brokerId + " refuses",
                image -> UncleanRecovery.afterRefusal(image, brokerId, refused, logs),
                raised -> raised.filter(stale -> !stale.isEmpty()).ifPresent(stale -> {
                    LOG.warn(
                            "the logs of broker {} are newer than the metadata: raises the leader epochs of {}",
                            brokerId,
                            stale);
                    recheck();
                }));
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

    private void elect(List<TopicPartition> partitions, LogEnds logs, int ofRound) {
        decisions.submit(
                ControllerEvent.LEADER_ELECTION,
                "the longest logs of " + partitions.size() + " partitions",
                image -> UncleanRecovery.decide(image, partitions, logs, this::hasWaited),
                elected -> elected.ifPresent(leaders -> {
                    if (!leaders.isEmpty()) {

                        sinceMs.keySet().removeAll(leaders.keySet());
                        LOG.warn(
                                "every in-sync replica had crashed with its machine: the longest log leads, and records that"
                                        + " no disk has are lost: {}",
                                leaders);
                    }
                    if (ofRound == round && logs.needsRepeating(decisions.image(), partitions)) {
                        recheck();
                    }
                }));
    }
}
