package io.moldau.broker.api.topics;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.broker.quota.RequestQuotas;
import io.moldau.controller.policy.Result;
import io.moldau.protocol.api.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/** Counts the partitions that a request creates or deletes against {@code controller_mutation_rate} (KIP-599). */
final class ControllerMutations {

    private ControllerMutations() {}

    /**
     * Submits the topics that the quota admits, and refuses the others. The quota counts before the controller decides,
     * so that concurrent requests cannot all pass; partitions that the controller refuses are refunded.
     *
     * @param partitions how many partitions the change of a topic creates or deletes
     * @param answered receives a result for each topic, or none if this broker is not the controller
     */
    static <T, R> void submit(
            RequestQuotas quotas,
            List<T> topics,
            ToIntFunction<T> partitions,
            BiConsumer<List<T>, Consumer<Optional<List<Result<R>>>>> controller,
            Consumer<Optional<List<Result<R>>>> answered) {
        int[] costs = topics.stream().mapToInt(partitions).toArray();
        List<Integer> admitted = new ArrayList<>();
        for (int i = 0; i < costs.length; i++) {
            if (quotas.admitMutations(costs[i])) {
                admitted.add(i);
            }
        }
        controller.accept(admitted.stream().map(topics::get).toList(), answer -> {
            Result<R> throttled = Result.rejected(
                    ErrorCode.THROTTLING_QUOTA_EXCEEDED, "the client is above its controller_mutation_rate");
            List<Result<R>> results = new ArrayList<>(Collections.nCopies(costs.length, throttled));
            for (int i = 0; i < admitted.size(); i++) {
                int topic = admitted.get(i);
                if (answer.isPresent()) {
                    results.set(topic, answer.get().get(i));
                }
                if (results.get(topic).error() != ErrorCode.NONE) {
                    quotas.refundMutations(costs[topic]);
                }
            }
            answered.accept(answer.map(decided -> results));
        });
    }

    /** The number of partitions that a topic has; 0 if it does not exist. */
    static int partitionsOf(MetadataImage image, String name) {
        TopicMetadata topic = image.topic(name);
        return topic == null ? 0 : topic.partitions().size();
    }
}
