package io.moldau.controller.policy;

import io.moldau.config.TopicConfig;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterChange.PartitionsSet;
import io.moldau.controller.cluster.ClusterDelta;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.policy.PartitionWrites.Encoded;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Elects a leader for every partition that needs another one, and removes dead brokers from every ISR. */
final class ReelectAll {

    private ReelectAll() {}

    /** Adds the elections to {@code builder} and returns the image after them. */
    static ClusterImage reelect(Decision.Builder builder, ClusterImage image) {
        return change(builder, image, (topic, partition) -> reelect(image, topic, partition))
                .apply(image);
    }

    /** Like {@link #reelect}, where this controller sees these registrations for the first time. */
    static void admit(Decision.Builder builder, ClusterImage image, Collection<BrokerRegistration> appeared) {
        admit(builder, image, appeared, topic -> true);
    }

    /** The same where the registrations are new only for some topics. */
    static void admit(
            Decision.Builder builder,
            ClusterImage image,
            Collection<BrokerRegistration> appeared,
            Predicate<String> ofTopic) {
        Set<Integer> killed = appeared.stream()
                .filter(BrokerRegistration::wasKilled)
                .map(BrokerRegistration::id)
                .collect(Collectors.toSet());
        // If the controller has restarted too, the other registrations may be those of dead processes.
        boolean hasSurvivors = image.isLive(image.controllerId()) && !killed.contains(image.controllerId());
        change(builder, image, (topic, partition) -> {
            Optional<LeaderAndIsr> elected = reelect(image, topic, partition);
            return killed.isEmpty() || !ofTopic.test(topic)
                    ? elected
                    : LeaderElection.afterKills(
                            partition,
                            elected,
                            killed::contains,
                            image.canLead(topic, partition.partition()).and(id -> hasSurvivors && !killed.contains(id)),
                            Boolean.parseBoolean(
                                    image.config(ConfigEntity.topic(topic)).get(TopicConfig.UNCONFIRMED)),
                            image.controllerEpoch());
        });
    }

    /** Adds the elections for the partitions whose leader is dead; the other ISRs keep their dead members. */
    static void replaceLeaders(Decision.Builder builder, ClusterImage image) {
        change(builder, image, (topic, partition) -> {
            LeaderAndIsr now = partition.leadership();
            return now == null || image.isLive(now.leader()) ? Optional.empty() : reelect(image, topic, partition);
        });
    }

    private static Optional<LeaderAndIsr> reelect(ClusterImage image, String topic, PartitionImage partition) {
        return LeaderElection.reelect(
                partition,
                image.canServe(topic, partition.partition()),
                image.canLead(topic, partition.partition()),
                image.controllerEpoch());
    }

    /**
     * Removes a broker from every ISR of some topics because its replicas may lack records.
     *
     * @param withoutIsr receives the partitions of which it was the last in-sync replica
     */
    static ClusterImage removeFromIsrs(
            Decision.Builder builder,
            ClusterImage image,
            int brokerId,
            Predicate<String> ofTopic,
            List<TopicPartition> withoutIsr) {
        return change(builder, image, (topic, partition) -> {
                    if (!ofTopic.test(topic)) {
                        return Optional.empty();
                    }
                    Optional<LeaderAndIsr> next = LeaderElection.removeFromIsr(
                            partition, brokerId, image.canServe(topic, partition.partition()), image.controllerEpoch());
                    if (next.isPresent() && next.get().isr().isEmpty()) {
                        withoutIsr.add(new TopicPartition(topic, partition.partition()));
                    }
                    return next;
                })
                .apply(image);
    }

    private static ClusterDelta change(
            Decision.Builder builder,
            ClusterImage image,
            BiFunction<String, PartitionImage, Optional<LeaderAndIsr>> election) {
        List<PartitionsSet> changes = new ArrayList<>();
        for (TopicImage topic : image.topics().values()) {
            if (!image.deleting().contains(topic.name())) {
                change(builder, topic, election).ifPresent(changes::add);
            }
        }
        changes.forEach(builder::change);
        return ClusterDelta.on(image, List.copyOf(changes));
    }

    private static Optional<PartitionsSet> change(
            Decision.Builder builder,
            TopicImage topic,
            BiFunction<String, PartitionImage, Optional<LeaderAndIsr>> election) {
        List<PartitionImage> changed = new ArrayList<>();
        // Most partitions of a topic have one of a few states, and share it and its bytes.
        Map<LeaderAndIsr, Encoded> states = new HashMap<>();
        for (PartitionImage partition : topic.partitions().values()) {
            Optional<LeaderAndIsr> next = election.apply(topic.name(), partition);
            if (next.isPresent()) {
                Encoded shared = states.computeIfAbsent(next.get(), Encoded::new);
                builder.write(shared.update(topic.name(), partition.partition()));
                changed.add(partition.with(shared.state));
            }
        }
        return changed.isEmpty() ? Optional.empty() : Optional.of(new PartitionsSet(topic.name(), changed, false));
    }
}
