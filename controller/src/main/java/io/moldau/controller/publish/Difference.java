package io.moldau.controller.publish;

import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.cluster.TopicDigest;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.LeaderAndIsrRequest;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrPartitionState;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrTopicState;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataPartitionState;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataTopicState;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * What has changed between earlier topics and an image. It shortens the requests about that image for a broker whose
 * digest shows that it holds the earlier topics. On the controller's loop.
 */
final class Difference {

    /** The changed partitions of each topic that has unchanged ones too. */
    private final Map<String, Set<Integer>> changedByTopic = new HashMap<>();

    private final List<TopicImage> counted;

    /** Of those topics. Null until a partition is found unchanged: in a small cluster a death changes all of them. */
    private @Nullable TopicDigest digest;

    /** The requests to all brokers share their topics, so each is filtered once. */
    private final IdentityHashMap<UpdateMetadataTopicState, UpdateMetadataTopicState> filtered =
            new IdentityHashMap<>();

    /** @param deleting those of the topics that were being deleted, and that brokers therefore lack */
    Difference(Collection<TopicImage> topics, Set<String> deleting, ClusterImage image) {
        this.counted = topics.stream()
                .filter(topic -> !deleting.contains(topic.name()))
                .toList();
        for (TopicImage topic : counted) {
            TopicImage now = image.topic(topic.name());
            if (now != null && now.id().equals(topic.id()) && !image.deleting().contains(topic.name())) {
                compare(topic, now);
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // images share the partitions that have not changed
    private void compare(TopicImage before, TopicImage now) {
        Set<Integer> numbers = new HashSet<>();
        for (PartitionImage partition : now.partitions().values()) {
            if (partition != before.partition(partition.partition())) {
                numbers.add(partition.partition());
            }
        }
        if (numbers.size() < now.partitions().size()) {
            changedByTopic.put(now.name(), numbers);
        }
    }

    /** The request without the partitions that a broker with this digest has already. */
    ApiMessage shorten(ApiMessage request, TopicDigest held) {
        if (changedByTopic.isEmpty()) {
            return request;
        } else if (request instanceof UpdateMetadataRequest update) {
            return BrokerMessages.copyOf(update)
                    .topicStates(update.topicStates().stream()
                            .map(topic -> isHeld(topic.topicName(), held)
                                    ? filtered.computeIfAbsent(topic, this::changesOf)
                                    : topic)
                            .filter(topic -> !topic.partitionStates().isEmpty())
                            .toList())
                    .build();
        } else if (request instanceof LeaderAndIsrRequest roles) {
            return BrokerMessages.copyOf(roles)
                    .topicStates(roles.topicStates().stream()
                            .map(topic -> isHeld(topic.topicName(), held) ? changesOf(topic) : topic)
                            .filter(topic -> !topic.partitionStates().isEmpty())
                            .toList())
                    .build();
        }
        return request;
    }

    private boolean isHeld(String topic, TopicDigest held) {
        if (digest == null) {
            TopicDigest.Builder sums = new TopicDigest.Builder();
            counted.forEach(sums::add);
            digest = sums.build();
        }
        return digest.confirms(held, topic);
    }

    private UpdateMetadataTopicState changesOf(UpdateMetadataTopicState topic) {
        return new UpdateMetadataTopicState(
                topic.topicName(),
                topic.topicId(),
                changed(topic.topicName(), topic.partitionStates(), UpdateMetadataPartitionState::partitionIndex),
                topic.znodeVersion());
    }

    private LeaderAndIsrTopicState changesOf(LeaderAndIsrTopicState topic) {
        return new LeaderAndIsrTopicState(
                topic.topicName(),
                topic.topicId(),
                changed(topic.topicName(), topic.partitionStates(), LeaderAndIsrPartitionState::partitionIndex));
    }

    private <S> List<S> changed(String topic, List<S> states, ToIntFunction<S> numberOf) {
        Set<Integer> numbers = changedByTopic.get(topic);
        return numbers == null
                ? states
                : states.stream()
                        .filter(state -> numbers.contains(numberOf.applyAsInt(state)))
                        .toList();
    }
}
