package io.moldau.controller.policy;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterChange.BrokerShuttingDown;
import io.moldau.controller.cluster.ClusterChange.PartitionsSet;
import io.moldau.controller.cluster.ClusterDelta;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides on a broker that asks for a controlled shutdown: other replicas lead, and the broker leaves the ISR,
 * before it stops. A partition without another replica stays as it is.
 */
public final class BrokerShutdown {

    /** Of a Kafka broker with an inter-broker protocol below 2.2. */
    private static final long UNKNOWN_EPOCH = -1;

    private BrokerShutdown() {}

    /** The result holds the partitions that the broker still leads although they have other replicas. */
    public static Decision<Result<List<TopicPartition>>> decide(ClusterImage image, int brokerId, long brokerEpoch) {
        BrokerRegistration broker = image.brokers().get(brokerId);
        if (broker == null) {
            return Decision.none(
                    Result.rejected(ErrorCode.BROKER_NOT_AVAILABLE, "broker " + brokerId + " is not registered"));
        } else if (brokerEpoch != UNKNOWN_EPOCH && brokerEpoch < broker.epoch()) {
            return Decision.none(Result.rejected(
                    ErrorCode.STALE_BROKER_EPOCH,
                    "broker " + brokerId + " is registered with epoch " + broker.epoch() + ", not " + brokerEpoch));
        }
        BrokerShuttingDown shuttingDown = new BrokerShuttingDown(brokerId);
        ClusterImage next = ClusterDelta.on(image, List.of(shuttingDown)).apply(image);
        Decision.Builder builder = new Decision.Builder().change(shuttingDown);
        List<TopicPartition> remaining = new ArrayList<>();
        for (TopicImage topic : image.topics().values()) {
            if (!image.deleting().contains(topic.name())) {
                shutDown(builder, next, topic, brokerId, remaining);
            }
        }
        return builder.answer(Result.of(remaining));
    }

    private static void shutDown(
            Decision.Builder builder,
            ClusterImage image,
            TopicImage topic,
            int brokerId,
            List<TopicPartition> remaining) {
        List<PartitionImage> changed = new ArrayList<>();
        for (PartitionImage partition : topic.partitions().values()) {
            if (partition.replicas().size() < 2) {
                continue;
            }
            Optional<LeaderAndIsr> next = LeaderElection.controlledShutdown(
                    partition, brokerId, image.canLead(topic.name(), partition.partition()), image.controllerEpoch());
            if (next.isPresent()) {
                builder.write(PartitionWrites.update(topic.name(), partition.partition(), next.get()));
                changed.add(partition.with(next.get()));
            } else if (partition.isLedBy(brokerId)) {
                remaining.add(new TopicPartition(topic.name(), partition.partition()));
            }
        }
        if (!changed.isEmpty()) {
            builder.change(new PartitionsSet(topic.name(), changed, false));
        }
    }
}
