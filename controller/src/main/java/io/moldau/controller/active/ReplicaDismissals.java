package io.moldau.controller.active;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.policy.LogEnds;
import io.moldau.controller.policy.ReplicaDismissal;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes replicas that have the log of another topic out of the ISR, after it has asked the other in-sync replicas for
 * their logs. Lives on the controller's loop, for one controller epoch.
 */
final class ReplicaDismissals {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaDismissals.class);

    private final Decisions decisions;
    private final LogEndRequests requests;

    /** A replica that still refuses its role outside the ISR must not raise the leader epoch again and again. */
    private final Set<Replica> dismissed = new HashSet<>();

    private record Replica(long brokerEpoch, Uuid topicId, int partition) {}

    ReplicaDismissals(Decisions decisions, LogEndRequests requests) {
        this.decisions = decisions;
        this.requests = requests;
    }

    /** A broker has refused its role in these partitions, because its logs are of other topics. */
    void onTopicIdsRefused(BrokerRegistration broker, List<TopicPartition> refused) {
        List<TopicPartition> partitions = refused.stream()
                .filter(key -> !dismissed.contains(replica(broker, key)))
                .toList();
        if (!partitions.isEmpty()) {
            requests.ask(
                    ReplicaDismissal.inSyncBesides(decisions.image(), broker.id(), partitions),
                    (id, logs) -> dismiss(broker, partitions, logs));
        }
    }

    private void dismiss(BrokerRegistration broker, List<TopicPartition> partitions, LogEnds logs) {
        decisions.submit(
                ControllerEvent.LEADER_ELECTION,
                "replicas of broker " + broker.id() + " with the log of another topic",
                image -> ReplicaDismissal.decide(image, broker.id(), partitions, logs),
                changed -> changed.filter(keys -> !keys.isEmpty()).ifPresent(keys -> {
                    LOG.warn("broker {} is not in sync, because its logs are of other topics: {}", broker.id(), keys);
                    keys.forEach(key -> dismissed.add(replica(broker, key)));
                }));
    }

    private Replica replica(BrokerRegistration broker, TopicPartition key) {
        TopicImage topic = Objects.requireNonNull(decisions.image().topic(key.topic()));
        return new Replica(broker.epoch(), topic.id(), key.partition());
    }
}
