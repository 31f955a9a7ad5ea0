package io.moldau.broker.share.letters;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.broker.partition.PartitionShard;
import io.moldau.broker.partition.Partitions;
import io.moldau.config.Settings;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.WriteDeadLettersRequest;
import io.moldau.protocol.message.WriteDeadLettersResponse;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The topics that take dead letters. Brokers write those without a client's permissions, so the settings of a group
 * alone never make a topic one of them. Any thread.
 */
public final class LetterTopics {
    static final String ENABLE = "errors.deadletterqueue.group.enable";
    static final String PREFIX = "errors.deadletterqueue.topic.name.prefix";
    static final String AUTO_CREATE = "errors.deadletterqueue.auto.create.topics.enable";

    private static final short ALL = -1;

    private final Supplier<Settings> broker;
    private final Function<String, TopicConfig> configs;
    private final Supplier<MetadataImage> cluster;
    private final BiConsumer<String, Map<String, String>> creation;
    private final Partitions partitions;

    /** @param creation requests a topic with a name and settings */
    public LetterTopics(
            Supplier<Settings> broker,
            Function<String, TopicConfig> configs,
            Supplier<MetadataImage> cluster,
            BiConsumer<String, Map<String, String>> creation,
            Partitions partitions) {
        this.broker = broker;
        this.configs = configs;
        this.cluster = cluster;
        this.creation = creation;
        this.partitions = partitions;
    }

    /** Where letters go now. */
    record Target(TopicPartition id, int leader, int maxBatchBytes) {}

    /**
     * The partition for the letters of a source partition. Requests a missing topic, if this broker may.
     *
     * @throws ApiException with the reason why the topic takes no letters now
     */
    Target target(String topic, int sourcePartition) {
        requireName(topic);
        TopicMetadata metadata = cluster.get().topic(topic);
        if (metadata == null) {
            boolean creates = broker.get().getBoolean(AUTO_CREATE);
            if (creates) {
                creation.accept(topic, Map.of(ENABLE, "true", "cleanup.policy", "delete"));
            }
            throw new ApiException(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    creates
                            ? "the topic is not created yet; the broker's log has the reason"
                            : "the topic does not exist, and " + AUTO_CREATE + " is false");
        }
        TopicConfig config = requireOptIn(topic);
        int index = sourcePartition % metadata.partitions().size();
        PartitionMetadata partition = metadata.partition(index);
        if (partition == null || !partition.hasLeader()) {
            throw new ApiException(ErrorCode.LEADER_NOT_AVAILABLE, "its partition " + index + " has no leader");
        }
        return new Target(new TopicPartition(topic, index), partition.leader(), config.maxMessageBytes());
    }

    /**
     * Appends letters to a partition that this broker leads.
     *
     * @param done runs on the partition's loop: without an error once every in-sync replica has them
     */
    public void append(WriteDeadLettersRequest request, Consumer<WriteDeadLettersResponse> done) {
        var id = new TopicPartition(request.topic(), request.partition());
        PartitionShard shard = partitions.shardOf(id);
        shard.loop().execute(() -> {
            try {
                requireName(id.topic());
                requireOptIn(id.topic());
                shard.require(id)
                        .appends()
                        .append(
                                ByteBuffer.wrap(request.batch()),
                                ALL,
                                request.timeoutMs(),
                                (producerId, epoch, answered) -> answered.accept(ErrorCode.INVALID_TXN_STATE),
                                () -> {},
                                reply -> done.accept(new WriteDeadLettersResponse(
                                        reply.error().code(), reply.message())));
            } catch (ApiException e) {
                done.accept(new WriteDeadLettersResponse(e.error().code(), e.getMessage()));
            }
        });
    }

    private void requireName(String topic) {
        String prefix = broker.get().getString(PREFIX);
        if (topic.startsWith("__")) {
            throw new ApiException(
                    ErrorCode.INVALID_TOPIC_EXCEPTION, "names that begin with __ are for internal topics");
        } else if (!topic.startsWith(prefix)) {
            throw new ApiException(
                    ErrorCode.INVALID_TOPIC_EXCEPTION, "the topic's name lacks the prefix in " + PREFIX + "=" + prefix);
        }
    }

    private TopicConfig requireOptIn(String topic) {
        TopicConfig config = configs.apply(topic);
        if (!config.settings().getBoolean(ENABLE)) {
            throw new ApiException(ErrorCode.POLICY_VIOLATION, "the topic lacks " + ENABLE + "=true");
        } else if (config.compaction().enabled()) {
            throw new ApiException(
                    ErrorCode.POLICY_VIOLATION, "the topic is compacted, and would refuse or drop letters");
        }
        return config;
    }
}
