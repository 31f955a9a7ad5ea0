package io.moldau.admin;

import io.moldau.config.QuotaEntity;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeRemoteClusterRequest;
import io.moldau.protocol.message.DescribeRemoteClusterResponse;
import io.moldau.protocol.message.DescribeRemoteClusterResponse.SavedSetting;
import io.moldau.protocol.message.DescribeRemoteTopicsRequest;
import io.moldau.protocol.message.DescribeRemoteTopicsResponse;
import io.moldau.protocol.message.DescribeRemoteTopicsResponse.RemoteTopicSetting;
import io.moldau.protocol.message.DescribeRemoteTopicsResponse.RemoteTopicState;
import io.moldau.protocol.message.OwnBucketRequest;
import io.moldau.protocol.message.OwnBucketResponse;
import io.moldau.protocol.message.RestoreTopicRequest;
import io.moldau.protocol.message.RestoreTopicRequest.RestoredSetting;
import io.moldau.protocol.message.RestoreTopicResponse;
import io.moldau.protocol.security.acl.AclBinding;
import io.moldau.protocol.security.acl.AclEntry;
import io.moldau.protocol.security.acl.ResourcePattern;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** {@link RemoteAdmin} over Moldau's own APIs. */
record ClusterRemote(RequestRouter router) implements RemoteAdmin {
    /** Few enough that a request ends in time. */
    private static final int TOPICS_PER_REQUEST = 8;

    /** A dash and the topic's id end the name of a directory. */
    private static final int SUFFIX_LENGTH = 23;

    @Override
    public CompletableFuture<List<RemoteTopic>> topics(Predicate<String> wanted) {
        return describe(List.of()).thenCompose(listed -> {
            List<String> directories = listed.directories().stream()
                    .filter(name -> wanted.test(name.substring(0, name.length() - SUFFIX_LENGTH)))
                    .toList();
            List<RemoteTopic> topics = new ArrayList<>();
            CompletableFuture<?> last = CompletableFuture.completedFuture(true);
            for (int from = 0; from < directories.size(); from += TOPICS_PER_REQUEST) {
                List<String> some = directories.subList(from, Math.min(directories.size(), from + TOPICS_PER_REQUEST));
                last = last.thenCompose(before -> describe(some))
                        .thenAccept(answer -> answer.topics().forEach(each -> topics.add(topic(each))));
            }
            return last.thenApply(all -> topics.stream()
                    .sorted(Comparator.comparing(RemoteTopic::name))
                    .toList());
        });
    }

    private CompletableFuture<DescribeRemoteTopicsResponse> describe(List<String> directories) {
        return router.sendToController(
                new DescribeRemoteTopicsRequest(directories),
                0,
                DescribeRemoteTopicsResponse.class,
                answer -> ResponseErrors.check(answer.errorCode(), answer.errorMessage()));
    }

    private static RemoteTopic topic(RemoteTopicState topic) {
        State state = Arrays.stream(State.values())
                .filter(each -> each.name().equalsIgnoreCase(topic.state()))
                .findFirst()
                .orElse(State.UNREADABLE);
        return new RemoteTopic(
                topic.name(),
                topic.topicId(),
                topic.clusterId(),
                state,
                topic.problem(),
                topic.replicationFactor(),
                topic.startOffsets(),
                topic.endOffsets(),
                topic.bytes(),
                topic.uploadedUntilMs(),
                topic.settings().stream()
                        .collect(Collectors.toMap(RemoteTopicSetting::name, RemoteTopicSetting::value)));
    }

    @Override
    public CompletableFuture<List<String>> clusters() {
        return describeCluster(null).thenApply(DescribeRemoteClusterResponse::clusterIds);
    }

    @Override
    public CompletableFuture<Optional<SavedCluster>> cluster(String clusterId) {
        return describeCluster(clusterId)
                .thenApply(answer ->
                        answer.clusterIds().contains(clusterId) ? Optional.of(saved(answer)) : Optional.empty());
    }

    private CompletableFuture<DescribeRemoteClusterResponse> describeCluster(@Nullable String clusterId) {
        return router.sendToController(
                new DescribeRemoteClusterRequest(clusterId),
                0,
                DescribeRemoteClusterResponse.class,
                answer -> ResponseErrors.check(answer.errorCode(), answer.errorMessage()));
    }

    private static SavedCluster saved(DescribeRemoteClusterResponse answer) {
        List<Definition> topics = answer.topics().stream()
                .map(topic -> new Definition(
                        topic.name(),
                        topic.topicId(),
                        topic.partitions(),
                        topic.replicationFactor(),
                        topic.settings().stream().collect(Collectors.toMap(SavedSetting::name, SavedSetting::value))))
                .toList();
        List<AclBinding> acls = answer.acls().stream()
                .map(acl -> new AclBinding(
                        ResourcePattern.of(acl.resourceType(), acl.resourceName(), acl.patternType()),
                        AclEntry.of(acl.principal(), acl.host(), acl.operation(), acl.permission())))
                .toList();
        Map<QuotaEntity, Map<String, Double>> quotas = new TreeMap<>();
        answer.quotas()
                .forEach(quota -> quotas.computeIfAbsent(
                                new QuotaEntity(quota.user(), quota.clientId(), quota.ip()), first -> new TreeMap<>())
                        .put(quota.key(), quota.value()));
        Map<String, Map<TopicPartition, Long>> offsets = new TreeMap<>();
        answer.offsets()
                .forEach(each -> offsets.computeIfAbsent(each.group(), first -> new TreeMap<>())
                        .put(new TopicPartition(each.topic(), each.partition()), each.offset()));
        Map<String, Map<TopicPartition, Long>> shareOffsets = new TreeMap<>();
        answer.shareOffsets()
                .forEach(each -> shareOffsets
                        .computeIfAbsent(each.group(), first -> new TreeMap<>())
                        .put(new TopicPartition(each.topic(), each.partition()), each.offset()));
        Map<String, Map<String, String>> settings = new TreeMap<>();
        answer.groupSettings()
                .forEach(each -> settings.computeIfAbsent(each.group(), first -> new TreeMap<>())
                        .put(each.name(), each.value()));
        Map<String, Integer> levels = new TreeMap<>();
        answer.levels().forEach(each -> levels.put(each.feature(), each.level()));
        return new SavedCluster(topics, acls, quotas, offsets, shareOffsets, settings, levels);
    }

    @Override
    public CompletableFuture<Boolean> own(boolean fromBackup) {
        return router.sendToController(
                        new OwnBucketRequest(fromBackup),
                        0,
                        OwnBucketResponse.class,
                        answer -> ResponseErrors.check(answer.errorCode(), answer.errorMessage()))
                .thenApply(OwnBucketResponse::wasContested);
    }

    @Override
    public CompletableFuture<Restored> restore(String topic, Uuid id, Options options) {
        List<RestoredSetting> settings = options.settings().entrySet().stream()
                .map(each -> new RestoredSetting(each.getKey(), each.getValue()))
                .toList();
        return router.sendToController(
                        new RestoreTopicRequest(
                                topic, id, options.replicationFactor(), settings, options.takeOver(), options.dryRun()),
                        0,
                        RestoreTopicResponse.class,
                        answer -> ResponseErrors.check(answer.errorCode(), answer.errorMessage()))
                .thenApply(answer -> new Restored(answer.present(), answer.replicationFactor()));
    }
}
