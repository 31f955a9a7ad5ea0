package io.moldau.broker.api.tier;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.broker.tier.bucket.ClusterFile;
import io.moldau.broker.tier.bucket.TopicFile;
import io.moldau.broker.tier.restore.RemoteTopics;
import io.moldau.broker.tier.restore.TopicRestore;
import io.moldau.config.QuotaEntity;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DescribeRemoteClusterRequest;
import io.moldau.protocol.message.DescribeRemoteClusterResponse;
import io.moldau.protocol.message.DescribeRemoteClusterResponse.SavedAcl;
import io.moldau.protocol.message.DescribeRemoteClusterResponse.SavedGroupSetting;
import io.moldau.protocol.message.DescribeRemoteClusterResponse.SavedLevel;
import io.moldau.protocol.message.DescribeRemoteClusterResponse.SavedOffset;
import io.moldau.protocol.message.DescribeRemoteClusterResponse.SavedQuota;
import io.moldau.protocol.message.DescribeRemoteClusterResponse.SavedSetting;
import io.moldau.protocol.message.DescribeRemoteClusterResponse.SavedShareOffset;
import io.moldau.protocol.message.DescribeRemoteClusterResponse.SavedTopic;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Lists the clusters that the bucket describes, and returns the description of one.
 *
 * @param topics null on a broker without a bucket
 */
public record DescribeRemoteClusterHandler(@Nullable RemoteTopics topics)
        implements ApiHandler<DescribeRemoteClusterRequest> {

    @Override
    public void handle(Request request, DescribeRemoteClusterRequest message) {
        BucketCalls.answer(request, topics, bucket -> describe(bucket, message), error -> failure(message, error));
    }

    private static CompletableFuture<DescribeRemoteClusterResponse> describe(
            RemoteTopics topics, DescribeRemoteClusterRequest message) {
        String wanted = message.clusterId();
        return topics.clusters().thenCompose(ids -> {
            var response = DescribeRemoteClusterResponse.builder().clusterIds(ids);
            return wanted == null || !ids.contains(wanted)
                    ? CompletableFuture.completedFuture(response.build())
                    : ClusterFile.read(topics.bucket(), wanted)
                            .thenApply(file -> (file == null ? response : with(response, file)).build());
        });
    }

    private static DescribeRemoteClusterResponse.Builder with(
            DescribeRemoteClusterResponse.Builder response, ClusterFile file) {
        return response.topics(file.topics().stream()
                        .map(DescribeRemoteClusterHandler::topic)
                        .toList())
                .acls(file.acls().stream()
                        .map(acl -> new SavedAcl(
                                acl.resourceType(),
                                acl.resourceName(),
                                acl.patternType(),
                                acl.principal(),
                                acl.host(),
                                acl.operation(),
                                acl.permission()))
                        .toList())
                .quotas(file.quotas().stream()
                        .map(quota -> new SavedQuota(
                                quota.entity().get(QuotaEntity.USER),
                                quota.entity().get(QuotaEntity.CLIENT_ID),
                                quota.entity().get(QuotaEntity.IP),
                                quota.key(),
                                quota.value()))
                        .toList())
                .shareOffsets(file.shareOffsets().stream()
                        .map(each -> new SavedShareOffset(each.group(), each.topic(), each.partition(), each.offset()))
                        .toList())
                .groupSettings(file.groups().entrySet().stream()
                        .flatMap(group -> group.getValue().entrySet().stream()
                                .map(each -> new SavedGroupSetting(group.getKey(), each.getKey(), each.getValue())))
                        .toList())
                .levels(file.levels().entrySet().stream()
                        .map(each -> new SavedLevel(each.getKey(), each.getValue()))
                        .toList())
                .offsets(file.offsets().stream()
                        .map(each -> new SavedOffset(each.group(), each.topic(), each.partition(), each.offset()))
                        .toList());
    }

    private static SavedTopic topic(TopicFile topic) {
        List<SavedSetting> settings = TopicRestore.portable(topic.settings()).entrySet().stream()
                .map(each -> new SavedSetting(each.getKey(), each.getValue()))
                .toList();
        return new SavedTopic(
                topic.name(), Uuid.parse(topic.id()), topic.partitions(), topic.replicationFactor(), settings);
    }

    @Override
    public ApiMessage failure(DescribeRemoteClusterRequest message, ApiException error) {
        return DescribeRemoteClusterResponse.builder()
                .errorCode(error.error().code())
                .errorMessage(error.getMessage())
                .build();
    }
}
