package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.consumer.ConsumerPorts;
import io.moldau.broker.coordinator.group.record.PartitionId;
import io.moldau.broker.metadata.FinalizedFeatures;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.config.BrokerConfig;
import io.moldau.config.ConsumerProtocolConfig;
import io.moldau.config.Feature;
import io.moldau.config.ShareSettings;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullUnmarked;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;
import org.pcollections.IntTreePMap;

/** The topics, brokers, feature level and settings that a group coordinator sees. */
@NullUnmarked
public final class FakeSurroundings {
    public static final int SESSION_MS = 45_000;
    public static final int INTERVAL_MS = 5_000;
    public static final int DISCONNECT_MS = 15_000;

    public FinalizedFeatures features = FinalizedFeatures.of(Map.of());
    public ConsumerProtocolConfig settings = settings(Map.of());

    public ShareSettings shareSettings = ShareSettings.of(Map.of());

    private IntTreePMap<BrokerRegistration> brokers = IntTreePMap.empty();
    private HashPMap<String, TopicMetadata> topics = HashTreePMap.empty();
    private HashPMap<Uuid, String> names = HashTreePMap.empty();
    private long created;
    public boolean isComplete = true;

    public static ConsumerProtocolConfig settings(Map<String, String> keys) {
        return ConsumerProtocolConfig.of(BrokerConfig.of(keys).settings());
    }

    public ConsumerPorts ports() {
        return new ConsumerPorts(
                this::image, () -> created, () -> features, group -> settings, DISCONNECT_MS, new Background() {
                    @Override
                    public <T> void run(Callable<T> work, Loop replyTo, BiConsumer<T, Throwable> done) {
                        replyTo.execute(() -> {
                            T result;
                            try {
                                result = work.call();
                            } catch (Exception e) {
                                done.accept(null, e);
                                return;
                            }
                            done.accept(result, null);
                        });
                    }
                });
    }

    public void level(int level) {
        features = FinalizedFeatures.of(Map.of(Feature.GROUPS, level));
    }

    public MetadataImage image() {
        return new MetadataImage(0, brokers, topics, names, isComplete);
    }

    public void broker(int id, String rack) {
        brokers = brokers.plus(id, new BrokerRegistration(id, -1, List.of(), rack));
    }

    public void stopBroker(int id) {
        brokers = brokers.minus(id);
    }

    /** Creates a topic, or gives it more partitions. */
    public void topic(String name, int partitions) {
        topic(name, partitions, partition -> List.of(0));
    }

    public void topic(String name, int count, IntFunction<List<Integer>> replicas) {
        TopicMetadata before = topics.get(name);
        Uuid id = before == null ? new Uuid(7, ++created) : before.id();
        IntTreePMap<PartitionMetadata> partitions = IntTreePMap.empty();
        for (int i = 0; i < count; i++) {
            List<Integer> own = replicas.apply(i);
            partitions = partitions.plus(i, new PartitionMetadata(i, own.get(0), 0, own, own, List.of()));
        }
        topics = topics.plus(name, new TopicMetadata(name, id, partitions));
        names = names.plus(id, name);
    }

    public void delete(String name) {
        names = names.minus(id(name));
        topics = topics.minus(name);
    }

    public Uuid id(String topic) {
        return topics.get(topic).id();
    }

    /** Such as {@code orders-3}. */
    public String nameOf(PartitionId partition) {
        return names.get(partition.topic()) + "-" + partition.partition();
    }
}
