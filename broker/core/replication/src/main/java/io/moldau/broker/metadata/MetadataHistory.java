package io.moldau.broker.metadata;

import io.moldau.broker.metadata.MetadataEvent.Kind;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataPartitionState;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataTopicState;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The last changes of the metadata that this broker has received, and when its replicas joined their ISRs. An update
 * costs a step for each partition that it names. On the controller loop.
 */
public final class MetadataHistory {
    /** How many events are kept. */
    public static final int MAX_EVENTS = 10_000;

    private static final long NOT_IN_SYNC = -1;

    /** The previous image cannot tell the state before an update, because LeaderAndIsr requests change it as well. */
    private record KnownPartition(PartitionMetadata state, long inSyncSinceMs) {}

    private record KnownTopic(Uuid id, Map<Integer, KnownPartition> partitions) {}

    private final int brokerId;
    private final Clock clock;
    private final Deque<MetadataEvent> events = new ArrayDeque<>();
    private final Map<String, KnownTopic> topics = new ConcurrentHashMap<>();
    private MetadataImage previous = MetadataImage.EMPTY;
    private long nowMs;

    public MetadataHistory(int brokerId, Clock clock) {
        this.brokerId = brokerId;
        this.clock = clock;
    }

    /** A copy of the events, oldest first. */
    public List<MetadataEvent> events() {
        return List.copyOf(events);
    }

    /** The wall time at which this broker learned that its replica is in the ISR; −1 if it is not. Any thread. */
    public long inSyncSinceMs(TopicPartition partition) {
        KnownTopic topic = topics.get(partition.topic());
        KnownPartition known = topic == null ? null : topic.partitions().get(partition.partition());
        return known == null ? NOT_IN_SYNC : known.inSyncSinceMs();
    }

    /** Notes the changes of a request, which has led to {@code image}. */
    public void onUpdate(UpdateMetadataRequest request, MetadataImage image) {
        nowMs = clock.wallMs();
        compare(Kind.CONTROLLER, null, null, asList(previous.controllerId()), asList(image.controllerId()));
        compare(
                Kind.LIVE_BROKERS,
                null,
                null,
                List.copyOf(previous.brokers().keySet()),
                List.copyOf(image.brokers().keySet()));
        request.topicStates().forEach(state -> onTopic(state, image.topic(state.topicName())));
        previous = image;
    }

    private void onTopic(UpdateMetadataTopicState update, @Nullable TopicMetadata topic) {
        String name = update.topicName();
        KnownTopic before = topics.get(name);
        if (before != null && (topic == null || !topic.mayHave(before.id()))) {
            topics.remove(name);
            add(new MetadataEvent(nowMs, Kind.TOPIC_DELETED, name, null, null, null));
        }
        if (topic == null) {
            return;
        }
        boolean isNew = !topics.containsKey(name);
        if (isNew) {
            add(new MetadataEvent(nowMs, Kind.TOPIC_CREATED, name, null, null, null));
        }
        KnownTopic known = topics.computeIfAbsent(name, added -> new KnownTopic(topic.id(), new ConcurrentHashMap<>()));
        for (UpdateMetadataPartitionState each : update.partitionStates()) {
            PartitionMetadata state = topic.partition(each.partitionIndex());
            if (state != null) {
                KnownPartition earlier = known.partitions().get(state.partition());
                known.partitions().put(state.partition(), new KnownPartition(state, joinedMs(earlier, state)));
                if (!isNew) {
                    onPartition(name, earlier == null ? null : earlier.state(), state);
                }
            }
        }
    }

    private long joinedMs(@Nullable KnownPartition earlier, PartitionMetadata state) {
        if (!state.isr().contains(brokerId)) {
            return NOT_IN_SYNC;
        }
        return earlier == null || earlier.inSyncSinceMs() == NOT_IN_SYNC ? nowMs : earlier.inSyncSinceMs();
    }

    private void onPartition(String topic, @Nullable PartitionMetadata before, PartitionMetadata after) {
        int partition = after.partition();
        compare(Kind.REPLICAS, topic, partition, before == null ? List.of() : before.replicas(), after.replicas());
        if (before != null) {
            compare(Kind.LEADER, topic, partition, asList(before.leader()), asList(after.leader()));
            compare(Kind.ISR, topic, partition, before.isr(), after.isr());
        }
    }

    private static List<Integer> asList(int broker) {
        return broker < 0 ? List.of() : List.of(broker);
    }

    private void compare(
            Kind kind, @Nullable String topic, @Nullable Integer partition, List<Integer> before, List<Integer> after) {
        if (!before.equals(after)) {
            add(new MetadataEvent(nowMs, kind, topic, partition, before, after));
        }
    }

    /** What a starting broker learns first is the state of the cluster, and no change of it. */
    private void add(MetadataEvent event) {
        if (previous.isComplete()) {
            if (events.size() == MAX_EVENTS) {
                events.removeFirst();
            }
            events.add(event);
        }
    }
}
