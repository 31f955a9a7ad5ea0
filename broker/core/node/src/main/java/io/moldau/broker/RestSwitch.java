package io.moldau.broker;

import io.moldau.broker.log.store.LogStore;
import io.moldau.broker.metadata.FeatureLevels;
import io.moldau.broker.metadata.FinalizedFeatures;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.partition.RestRules;
import io.moldau.config.Feature;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataPartitionState;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataTopicState;
import java.util.ArrayList;
import java.util.List;

/** Lets this broker's replicas rest while {@code partition.version} allows it. On the controller loop. */
final class RestSwitch {
    private static final int LEVEL = 2;

    /** Can be added to a time without an overflow. */
    private static final long MAX_IDLE_MS = Long.MAX_VALUE / 2;

    private final BrokerContext broker;
    private final FeatureLevels features;
    private final LogStore logs;
    private final Partitions partitions;
    private boolean isOn;

    private RestSwitch(BrokerContext broker, FeatureLevels features, LogStore logs, Partitions partitions) {
        this.broker = broker;
        this.features = features;
        this.logs = logs;
        this.partitions = partitions;
    }

    /** Before the logs are opened. */
    static void install(BrokerContext broker, FeatureLevels features, LogStore logs, Partitions partitions) {
        var rest = new RestSwitch(broker, features, logs, partitions);
        features.listen(rest::update);
        broker.metadata().listenToUpdates((request, image) -> rest.onUpdate(request));
        rest.update();
    }

    /** A starting broker does not know the others yet. It presumes the best, since the level may fall at any time. */
    private void update() {
        FinalizedFeatures inForce = features.inForce();
        int level = inForce.epoch() < 0 ? features.allowed(Feature.PARTITIONS) : inForce.level(Feature.PARTITIONS);
        if (isOn != (level >= LEVEL)) {
            isOn = !isOn;
            logs.allowRest(isOn);
            long idleMs = Math.min(broker.config().settings().getLong("moldau.partition.rest.ms"), MAX_IDLE_MS);
            partitions.allowRest(isOn ? new RestRules(idleMs, this::isInSync) : null);
        }
    }

    private boolean isInSync(TopicPartition id, int leaderEpoch) {
        PartitionMetadata known = broker.image().partition(id.topic(), id.partition());
        return known != null
                && known.leaderEpoch() >= leaderEpoch
                && known.isr().contains(broker.id());
    }

    /** A follower gets no new role when its leader removes it from the ISR. */
    private void onUpdate(UpdateMetadataRequest request) {
        if (!isOn) {
            return;
        }
        Integer self = broker.id();
        List<TopicPartition> outOfSync = new ArrayList<>();
        for (UpdateMetadataTopicState topic : request.topicStates()) {
            for (UpdateMetadataPartitionState state : topic.partitionStates()) {
                if (state.leader() >= 0
                        && !state.isr().contains(self)
                        && state.replicas().contains(self)) {
                    outOfSync.add(new TopicPartition(topic.topicName(), state.partitionIndex()));
                }
            }
        }
        partitions.onOutOfSync(outOfSync);
    }
}
