package io.moldau.cli.recover;

import io.moldau.admin.Admin;
import io.moldau.admin.ConfigValue;
import io.moldau.admin.Futures;
import io.moldau.admin.RemoteAdmin.RemoteTopic;
import io.moldau.admin.TopicDescription;
import io.moldau.config.Feature;
import io.moldau.config.TopicConfig;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What the bucket says of one unconfirmed topic, where the cluster says otherwise.
 *
 * @param taken the settings that the confirmation brings back
 * @param left those that the topic sets itself, or that could remove records: the bucket's copy may be old
 */
record SavedSettings(Map<String, String> taken, Map<String, String> left) {
    private static final Set<String> LIMITS =
            Set.of("retention.ms", "retention.bytes", "delete.retention.ms", "min.compaction.lag.ms");
    private static final Set<String> RISKY = Set.of(
            "cleanup.policy",
            "max.compaction.lag.ms",
            "unclean.leader.election.enable",
            TopicTiering.DELETE_ON_DISABLE,
            TopicTiering.LEADER_WAITS);

    /**
     * The settings in the bucket, by the ids of the topics; none if the brokers have no bucket.
     *
     * @throws ApiException if the bucket, or the directory of one of these topics, cannot be read
     */
    static Map<Uuid, Map<String, String>> read(Admin admin, List<TopicDescription> topics) {
        Map<Uuid, Map<String, String>> saved = new HashMap<>();
        if (topics.isEmpty()
                || Futures.await(admin.features().offers()).stream()
                        .noneMatch(offer -> offer.name().equals(Feature.REMOTE.name()))) {
            return saved;
        }
        String cluster = String.valueOf(Futures.await(admin.cluster()).id());
        Futures.await(admin.remote().cluster(cluster))
                .ifPresent(file -> file.topics().forEach(topic -> saved.put(topic.id(), topic.settings())));
        Map<String, Uuid> ids = topics.stream().collect(Collectors.toMap(TopicDescription::name, TopicDescription::id));
        for (RemoteTopic topic : Futures.await(admin.remote().topics(ids::containsKey))) {
            if (topic.problem() != null && topic.id().equals(ids.get(topic.name()))) {
                throw new ApiException(ErrorCode.KAFKA_STORAGE_ERROR, topic.problem());
            } else if (cluster.equals(topic.clusterId()) && !topic.settings().isEmpty()) {
                saved.put(topic.id(), topic.settings());
            }
        }
        return saved;
    }

    static SavedSettings of(List<ConfigValue> inForce, Map<String, String> saved) {
        var result = new SavedSettings(new TreeMap<>(), new TreeMap<>());
        for (ConfigValue now : inForce) {
            String value = saved.get(now.name());
            if (value != null && !value.equals(now.value()) && !now.name().equals(TopicConfig.UNCONFIRMED)) {
                (now.isSetByTopic() || removesMore(now, value) ? result.left : result.taken).put(now.name(), value);
            }
        }
        return result;
    }

    private static boolean removesMore(ConfigValue now, String saved) {
        return RISKY.contains(now.name())
                || (LIMITS.contains(now.name()) && limit(saved) < limit(String.valueOf(now.value())));
    }

    private static long limit(String text) {
        long limit = Long.parseLong(text.strip());
        return limit < 0 ? Long.MAX_VALUE : limit;
    }

    /** Sentences for the operator; none if the bucket agrees. */
    List<String> explain(String topic) {
        List<String> lines = new ArrayList<>();
        if (!taken.isEmpty()) {
            lines.add("Topic " + topic + " gets from the bucket: " + text(taken));
        }
        if (!left.isEmpty()) {
            lines.add("Topic " + topic + " had, and gets only by moldau topic alter: " + text(left));
        }
        return lines;
    }

    private static String text(Map<String, String> settings) {
        return settings.entrySet().stream().map(Object::toString).collect(Collectors.joining(" "));
    }
}
