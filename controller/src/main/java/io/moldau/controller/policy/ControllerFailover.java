package io.moldau.controller.policy;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterChange.BrokerAppeared;
import io.moldau.controller.cluster.ClusterChange.ConfigSet;
import io.moldau.controller.cluster.ClusterChange.ControllerElected;
import io.moldau.controller.cluster.ClusterChange.DeletionRequested;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.ConfigEntity;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** The first decisions of a new controller, made from the state that it read from the store. */
public final class ControllerFailover {

    private ControllerFailover() {}

    /**
     * Begins the controller epoch: the brokers learn who the controller is and which brokers are live.
     *
     * @param live those that may have lost writes are left out: {@link BrokerChange} adds them once the topics are
     *     known
     * @param deleting topics marked for deletion
     */
    public static Decision<Boolean> begin(
            ControllerElected elected,
            Map<Integer, BrokerRegistration> live,
            Map<ConfigEntity, Map<String, String>> configs,
            Collection<String> deleting) {
        Decision.Builder builder = new Decision.Builder().change(elected);
        live.values().stream()
                .filter(broker -> !broker.lostWrites())
                .forEach(broker -> builder.change(new BrokerAppeared(broker)));
        configs.forEach((entity, config) -> builder.change(new ConfigSet(entity, config)));
        deleting.forEach(name -> builder.change(new DeletionRequested(name)));
        return builder.answer(true);
    }

    /**
     * Adds all topics and elects their leaders in one decision, so that brokers learn of no leader that is about to
     * change.
     */
    public static Decision<Boolean> adoptTopics(ClusterImage image, List<StoredTopic> topics, RandomGenerator random) {
        Decision.Builder builder = TopicAdoption.draft(image, topics, Map.of(), random);
        ReelectAll.admit(builder, builder.appliedTo(image), image.brokers().values());
        return builder.answer(true);
    }
}
