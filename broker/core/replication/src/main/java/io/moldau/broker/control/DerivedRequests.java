package io.moldau.broker.control;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.controller.cluster.BrokerFact;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.cluster.TopicDigest;
import io.moldau.controller.publish.BrokerMessages;
import io.moldau.controller.store.FactText;
import io.moldau.protocol.message.LeaderAndIsrRequest;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrPartitionState;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrTopicState;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataPartitionState;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataTopicState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The requests that a controller's {@link BrokerFact} stands for, as this broker derives them from its image. */
public record DerivedRequests(LeaderAndIsrRequest roles, UpdateMetadataRequest metadata) {

    /**
     * Empty unless the derived states have the controller's digest, so a broker with another image or function changes
     * nothing. Also empty for a repeated request: its first answer may have named errors.
     *
     * @param image with the request's live brokers
     * @throws MalformedNodeException if the request has no fact that this release knows
     */
    public static Optional<DerivedRequests> of(UpdateMetadataRequest request, MetadataImage image, int brokerId) {
        BrokerFact fact = FactText.decode(request.fact());
        TopicDigest.Builder digest = new TopicDigest.Builder();
        List<LeaderAndIsrTopicState> roles = new ArrayList<>();
        List<UpdateMetadataTopicState> states = new ArrayList<>();
        for (TopicMetadata topic : image.topics().values()) {
            List<PartitionImage> changed = derive(fact, topic, digest);
            List<LeaderAndIsrPartitionState> own = new ArrayList<>();
            List<UpdateMetadataPartitionState> all = new ArrayList<>(changed.size());
            for (PartitionImage partition : changed) {
                all.add(BrokerMessages.metadataState(partition, false, image::isLive));
                // A leader learns of a return from the answer to its proposal.
                if (fact instanceof BrokerFact.Death && partition.replicas().contains(brokerId)) {
                    own.add(BrokerMessages.role(brokerId, partition, false));
                }
            }
            if (!own.isEmpty()) {
                roles.add(new LeaderAndIsrTopicState(topic.name(), topic.id(), own));
            }
            if (!all.isEmpty()) {
                states.add(new UpdateMetadataTopicState(topic.name(), topic.id(), all, topic.znodeVersion()));
            }
        }
        if (states.isEmpty() || !digest.build().sums().equals(request.digestAfterFact())) {
            return Optional.empty();
        }
        return Optional.of(new DerivedRequests(
                LeaderAndIsrRequest.builder()
                        .controllerId(request.controllerId())
                        .controllerEpoch(request.controllerEpoch())
                        .brokerEpoch(request.brokerEpoch())
                        .topicStates(roles)
                        .build(),
                BrokerMessages.copyOf(request).topicStates(states).build()));
    }

    /** Returns the changed partitions, and adds the topic with them to the digest. */
    private static List<PartitionImage> derive(BrokerFact fact, TopicMetadata topic, TopicDigest.Builder digest) {
        List<PartitionImage> changed = new ArrayList<>();
        boolean isSpared =
                fact instanceof BrokerFact.Return back && !back.partitions().containsKey(topic.name());
        digest.add(
                topic.name(),
                topic.id(),
                topic.znodeVersion(),
                topic.partitions().values(),
                held -> {
                    if (isSpared) {
                        return held.checksum();
                    }
                    PartitionImage partition = held.asImage();
                    LeaderAndIsr next = fact.after(topic.name(), partition);
                    if (next == null) {
                        return held.checksum();
                    }
                    PartitionImage derived = partition.with(next);
                    changed.add(derived);
                    return TopicDigest.checksumOf(derived);
                });
        return changed;
    }
}
