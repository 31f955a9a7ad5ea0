package io.moldau.controller.policy;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterChange.LogDirFailed;
import io.moldau.controller.cluster.ClusterChange.ReplicasReported;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.protocol.api.TopicPartition;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/** Decides on the replicas of live brokers whose log directory failed. */
public final class OfflineReplicaChange {

    private OfflineReplicaChange() {}

    /**
     * Sends LeaderAndIsr for all replicas to brokers that reported a failed log directory: they answer which replicas
     * are offline.
     *
     * @param notifications the nodes with the reports, which are deleted
     */
    public static Decision<Boolean> onLogDirFailures(Collection<Integer> brokers, Collection<String> notifications) {
        Decision.Builder builder = new Decision.Builder();
        notifications.forEach(builder::discard);
        brokers.forEach(id -> builder.change(new LogDirFailed(id)));
        return builder.answer(true);
    }

    /**
     * Elects other leaders for replicas that are offline now. The answer holds those that were online before.
     *
     * @param broker as registered when it answered
     * @param failed the replicas for which it returned a storage error
     * @param working the replicas that it serves
     */
    public static Decision<List<TopicPartition>> decide(
            ClusterImage image, BrokerRegistration broker, List<TopicPartition> failed, List<TopicPartition> working) {
        BrokerRegistration now = image.brokers().get(broker.id());
        if (now == null || now.epoch() != broker.epoch()) {
            return Decision.none(List.of());
        }
        Set<TopicPartition> offline = image.offlineOn(broker.id());
        List<TopicPartition> lost = failed.stream()
                .filter(partition -> !offline.contains(partition))
                .toList();
        List<TopicPartition> back = working.stream().filter(offline::contains).toList();
        if (lost.isEmpty() && back.isEmpty()) {
            return Decision.none(lost);
        }
        Decision.Builder builder = new Decision.Builder()
                .change(new ReplicasReported(broker.id(), lost, false))
                .change(new ReplicasReported(broker.id(), back, true));
        ReelectAll.reelect(builder, builder.appliedTo(image));
        return builder.answer(lost);
    }
}
