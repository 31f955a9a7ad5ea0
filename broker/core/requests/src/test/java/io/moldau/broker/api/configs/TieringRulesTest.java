package io.moldau.broker.api.configs;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.OneBroker;
import io.moldau.broker.api.topics.CreateTopicsHandler;
import io.moldau.broker.metadata.FeatureLevels;
import io.moldau.broker.quota.RequestQuotas;
import io.moldau.config.Endpoint;
import io.moldau.config.Feature;
import io.moldau.config.RemoteConfig;
import io.moldau.config.SecurityProtocol;
import io.moldau.controller.store.BrokerAbilities;
import io.moldau.controller.store.BrokerNode;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.message.CreateTopicsRequest;
import io.moldau.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.moldau.protocol.message.CreateTopicsRequest.CreatableTopicConfig;
import io.moldau.protocol.message.CreateTopicsResponse;
import io.moldau.protocol.security.Principal;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which topics may be tiered, in which clusters, and what may change then. */
class TieringRulesTest {
    private static final String URL = "s3://bucket/a";
    private static final String ON = "remote.storage.enable=true";
    private static final String OFF = "remote.storage.enable=false";
    private static final String COMPACT = "cleanup.policy=compact";
    private static final String ALL_BROKERS = "";

    private final OneBroker broker = new OneBroker(Map.of(RemoteConfig.ENABLE, "true", RemoteConfig.URL, URL));
    private final FeatureLevels levels = broker.followFeatures();
    private CompletableFuture<Boolean> inBucket = CompletableFuture.completedFuture(false);
    private final TieringRules rules = TieringRules.of(levels, topic -> inBucket);

    private static Map<String, String> parse(String... settings) {
        return Stream.of(settings)
                .map(each -> each.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    /** The refusal; empty on success. */
    private String create(String topic, String... settings) {
        var configs = parse(settings).entrySet().stream()
                .map(each -> new CreatableTopicConfig(each.getKey(), each.getValue()))
                .toList();
        var request = CreateTopicsRequest.builder()
                .timeoutMs(1_000)
                .topics(List.of(CreatableTopic.builder()
                        .name(topic)
                        .numPartitions(1)
                        .replicationFactor((short) 1)
                        .configs(configs)
                        .build()))
                .build();
        var handler = new CreateTopicsHandler(broker.controller, broker.currentConfig, broker.metadata, null, rules);
        CreateTopicsResponse response = broker.answer(respond -> handler.answer(
                Principal.ANONYMOUS,
                new CreateTopicsHandler.Denied(Set.of(), Set.of()),
                RequestQuotas.NONE,
                request,
                respond));
        return Objects.requireNonNullElse(response.topics().get(0).errorMessage(), "");
    }

    /** The refusal; empty on success. */
    private String alter(String topic, String... settings) {
        var resource =
                new ConfigResource(topic.equals(ALL_BROKERS) ? ConfigResource.BROKER : ConfigResource.TOPIC, topic);
        Optional<ApiException> refusal = broker.answer(done -> broker.changesOf(GroupAndClientConfigs.NONE, rules)
                .change(
                        resource,
                        (validator, before) -> {
                            Map<String, String> after = new HashMap<>(before);
                            after.putAll(parse(settings));
                            return after;
                        },
                        false,
                        done));
        return refusal.map(ApiException::getMessage).orElse("");
    }

    private void join(int id, String url) {
        var node = new BrokerNode(
                        List.of(new Endpoint(OneBroker.LISTENER, SecurityProtocol.PLAINTEXT, "h" + id, 9092)),
                        null,
                        -1,
                        0)
                .withBucket(url.isEmpty() ? "" : BrokerAbilities.tokenOf(url));
        broker.loop.call(() -> broker.store.commit(
                List.of(StoreOp.create(StorePaths.broker(id), node.encode())),
                outcome -> assertThat(outcome.isDone()).isTrue()));
        broker.scheduler.runReady();
    }

    private int inForce() {
        return levels.inForce().level(Feature.REMOTE);
    }

    @Test
    void twoSettingsAreEnough() {
        assertThat(inForce()).isOne();
        assertThat(create("t", ON, "local.retention.ms=5")).isEmpty();
        join(2, URL + "/");
        assertThat(inForce()).isOne();
    }

    @Test
    void aBrokerWithoutABucketHoldsTheLevelBack() {
        assertThat(create("t")).isEmpty();
        join(2, "");

        assertThat(inForce()).isZero();
        assertThat(List.of(create("u", ON), alter("t", ON)))
                .allSatisfy(refusal -> assertThat(refusal).contains("brokers [2] have no bucket", RemoteConfig.URL));
    }

    @Test
    void anotherBucketHoldsTheLevelBack() {
        join(2, "s3://bucket/b");
        join(3, URL);

        assertThat(inForce()).isZero();
        assertThat(create("t", ON)).contains("different buckets, [1, 3] one and [2] another");
    }

    @Test
    void belowTheLevelATieredTopicChangesAndEnds() {
        assertThat(create("t", ON)).isEmpty();
        assertThat(alter(ALL_BROKERS, "moldau.remote.version=0")).isEmpty();

        assertThat(alter("t", "retention.ms=9", "remote.log.copy.disable=true")).isEmpty();
        assertThat(alter("t", OFF, "remote.log.delete.on.disable=true")).isEmpty();
        assertThat(alter("t", ON)).endsWith("run moldau feature raise remote.version");
    }

    @Test
    void kafkaFault1_aCompactedTopicIsRefusedClearly() {
        assertThat(create("c", COMPACT)).isEmpty();
        assertThat(create("t", ON)).isEmpty();

        assertThat(List.of(
                        create("u", ON, COMPACT),
                        create("u", ON, "cleanup.policy=compact,delete"),
                        alter("c", ON),
                        alter("t", COMPACT)))
                .allSatisfy(refusal -> assertThat(refusal).contains("cannot be both tiered and compacted"));
        assertThat(List.of(alter("t", OFF, COMPACT), alter(ALL_BROKERS, "log." + COMPACT)))
                .allSatisfy(
                        refusal -> assertThat(refusal).startsWith("topic t cannot be compacted while it is tiered"));
    }

    @Test
    void aTopicIsCompactedOnlyWhenItsRecordsHaveReturned() {
        assertThat(create("t", ON) + alter("t", OFF)).isEmpty();

        inBucket = CompletableFuture.completedFuture(true);
        assertThat(alter("t", COMPACT)).contains("until its records have returned");
        assertThat(alter(ALL_BROKERS, "log." + COMPACT)).contains("until its records have returned");
        inBucket = CompletableFuture.failedFuture(new IOException("down"));
        assertThat(alter("t", COMPACT)).contains("until the bucket answers");
        assertThat(create("plain") + alter("plain", COMPACT)).isEmpty();
        inBucket = CompletableFuture.completedFuture(false);
        assertThat(alter("t", COMPACT)).isEmpty();
    }

    @Test
    void aLocalLimitLiesWithinThatOfBothTiers() {
        assertThat(create("t", ON, "retention.ms=5", "local.retention.ms=6"))
                .startsWith("local.retention.ms=6: must be");
        assertThat(create("t", ON, "retention.bytes=5", "local.retention.bytes=-1"))
                .startsWith("local.retention.bytes=-1: must be");
        assertThat(create("t", ON, "retention.ms=5", "local.retention.ms=5", "local.retention.bytes=-1"))
                .isEmpty();
        assertThat(alter("t", "retention.ms=4")).startsWith("local.retention.ms=5: must be");
        assertThat(create("plain", "retention.ms=5", "local.retention.ms=6")).isEmpty();
        assertThat(alter(ALL_BROKERS, "log.local.retention.ms=-1")).startsWith("log.local.retention.ms=-1: must be");
    }

    @Test
    void theTopicsOfBrokersAreNotTiered() {
        assertThat(create("__consumer_offsets", ON)).endsWith("an internal topic cannot be tiered");
        assertThat(create(RemoteConfig.KAFKA_METADATA_TOPIC)).contains("Kafka has tiered");
    }
}
