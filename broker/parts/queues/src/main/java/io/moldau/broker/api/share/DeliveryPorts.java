package io.moldau.broker.api.share;

import io.moldau.broker.coordinator.group.share.ShareGroupPorts;
import io.moldau.broker.metadata.FinalizedFeatures;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.partition.PartitionMetrics;
import io.moldau.broker.partition.TopicMetric;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.broker.share.ShareShard;
import io.moldau.config.ShareSettings;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What ShareFetch and ShareAcknowledge need of their broker, and the checks that they have in common. Any thread.
 *
 * @param settings the current ones of a group, by its id
 * @param shards the shard of a partition, even of one that this broker lacks
 */
public record DeliveryPorts(
        Supplier<MetadataImage> image,
        Supplier<FinalizedFeatures> features,
        Function<String, ShareSettings> settings,
        Function<TopicPartition, ShareShard> shards,
        ShareSessions sessions,
        PartitionMetrics metrics) {

    private static final int MAX_MEMBER_LENGTH = 36;

    /**
     * The sender of a request, after Kafka's checks in Kafka's order.
     *
     * @throws ApiException with the error for the whole request
     */
    ShareMember admit(Access access, @Nullable String group, @Nullable String member) {
        ShareGroupPorts.requireOn(features.get());
        if (group == null) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "the request names no group");
        }
        access.require(Permission.READ_GROUP, group);
        if (member == null || member.isEmpty() || member.length() > MAX_MEMBER_LENGTH) {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST, "a member id has 1 to " + MAX_MEMBER_LENGTH + " characters");
        }
        return new ShareMember(group, member);
    }

    int lockDurationMs(ShareMember member) {
        return settings.apply(member.group()).lockDurationMs();
    }

    /** Counts one event for each topic. */
    void count(TopicMetric metric, Set<String> topics) {
        topics.forEach(topic -> metrics.of(topic).increment(metric));
    }
}
