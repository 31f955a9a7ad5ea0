package io.moldau.broker.api.configs;

import static io.moldau.protocol.api.ErrorCode.INVALID_CONFIG;
import static io.moldau.protocol.api.ErrorCode.LEADER_NOT_AVAILABLE;
import static io.moldau.protocol.api.ErrorCode.NONE;
import static io.moldau.protocol.api.ErrorCode.POLICY_VIOLATION;
import static io.moldau.protocol.api.ErrorCode.TOPIC_ALREADY_EXISTS;
import static io.moldau.protocol.api.ErrorCode.UNKNOWN_SERVER_ERROR;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.OneBroker;
import io.moldau.broker.api.topics.AutoCreation;
import io.moldau.broker.api.topics.CreateTopicPolicyPort;
import io.moldau.broker.api.topics.CreateTopicsHandler;
import io.moldau.broker.api.topics.TopicPolicy;
import io.moldau.broker.api.topics.TopicWriter;
import io.moldau.broker.plugin.HeldCalls;
import io.moldau.broker.quota.RequestQuotas;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.CreateTopicsRequest;
import io.moldau.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.moldau.protocol.security.Principal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PoliciesTest {

    private static final Principal ALICE = new Principal("User", "alice");
    private static final Principal BOB = new Principal("User", "bob");

    private final OneBroker broker = new OneBroker(Map.of("auto.create.topics.enable", "true"));
    private final HeldCalls threads = new HeldCalls(broker.scheduler.background());
    private final List<String> asked = new ArrayList<>();
    private final TopicPolicy topics = new TopicPolicy(
            threads.<CreateTopicPolicyPort>offer(topic -> decide(topic.name()), broker.scheduler.clock()), broker.loop);

    private Optional<ApiException> decide(String question) {
        asked.add(question);
        if (question.contains("boom")) {
            throw new IllegalStateException("secret");
        }
        return question.contains("bad") ? Optional.of(new ApiException(POLICY_VIOLATION)) : Optional.empty();
    }

    /** The errors, once there is a response. */
    private List<ErrorCode> create(Principal client, boolean validateOnly, String... names) {
        CreateTopicsRequest request = CreateTopicsRequest.builder()
                .topics(Stream.of(names)
                        .map(name -> CreatableTopic.builder()
                                .name(name)
                                .numPartitions(1)
                                .replicationFactor((short) 1)
                                .build())
                        .toList())
                .validateOnly(validateOnly)
                .timeoutMs(1_000)
                .build();
        List<ErrorCode> errors = new ArrayList<>();
        new CreateTopicsHandler(broker.controller, broker.currentConfig, broker.metadata, topics)
                .answer(
                        client,
                        new CreateTopicsHandler.Denied(Set.of(), Set.of()),
                        RequestQuotas.NONE,
                        request,
                        response -> response.topics().forEach(topic -> errors.add(ErrorCode.of(topic.errorCode()))));
        broker.scheduler.runReady();
        return errors;
    }

    private List<ErrorCode> alter(Principal client, boolean seesResults, ConfigEdit edit) {
        AlterConfigPolicyPort port = (type, name, settings) -> decide(settings.toString());
        List<ErrorCode> errors = new ArrayList<>();
        new ConfigPolicy(threads.offer(port, broker.scheduler.clock()), seesResults)
                .guard(client.toString(), broker.changes)
                .change(
                        new ConfigResource(ConfigResource.TOPIC, "t"),
                        () -> List.of(edit),
                        (validator, before) -> ConfigEdit.apply(List.of(edit), before, validator),
                        false,
                        refusal -> errors.add(refusal.map(ApiException::error).orElse(NONE)));
        broker.scheduler.runReady();
        return errors;
    }

    private static ConfigEdit append(String replica) {
        return new ConfigEdit("leader.replication.throttled.replicas", ConfigEdit.Operation.APPEND, replica);
    }

    @Test
    void onlyValidTopicsAreAskedAboutAndOnlyAcceptedOnesCreated() {
        assertThat(create(ALICE, false, "t")).containsExactly(NONE);
        assertThat(create(ALICE, false, "bad", "t", "boom", "good"))
                .containsExactly(POLICY_VIOLATION, TOPIC_ALREADY_EXISTS, UNKNOWN_SERVER_ERROR, NONE);
        assertThat(create(ALICE, true, "bad", "tried")).containsExactly(POLICY_VIOLATION, NONE);
        assertThat(asked).containsExactly("t", "bad", "boom", "good", "bad", "tried");
        assertThat(broker.metadata.image().topics()).containsOnlyKeys("t", "good");
    }

    @Test
    void aPolicyThatHangsRefusesTheWholeRequestAfterOneTimeoutAndDelaysNoOtherClient() {
        threads.hold(ALICE.toString());
        List<ErrorCode> waiting = create(ALICE, false, "a", "b");
        assertThat(create(BOB, false, "c")).containsExactly(NONE);
        assertThat(waiting).isEmpty();

        broker.scheduler.advance(HeldCalls.TIMEOUT_MS + 1);
        assertThat(waiting).containsExactly(UNKNOWN_SERVER_ERROR, UNKNOWN_SERVER_ERROR);
        threads.release();
        broker.scheduler.runReady();
        assertThat(broker.metadata.image().topics()).containsOnlyKeys("c");
    }

    @Test
    void automaticCreationAsksOnceAtATimeAndTellsTheNextRequestOfARefusal() {
        AutoCreation creation = new AutoCreation(
                broker.config.topicCreation(),
                broker.controller,
                broker.forwarder,
                broker.metadata::image,
                new TopicWriter(broker.store, broker.loop, new Random(1), topics));
        threads.hold(ALICE.toString());
        for (String name : List.of("bad", "bad", "good")) {
            assertThat(creation.request(ALICE, name, RequestQuotas.NONE)).isTrue();
        }
        broker.scheduler.runReady();
        assertThat(creation.errorOfRequested("bad")).isEqualTo(LEADER_NOT_AVAILABLE);

        threads.release();
        broker.scheduler.runReady();
        assertThat(asked).containsExactly("bad", "good");
        assertThat(creation.errorOfRequested("bad")).isEqualTo(POLICY_VIOLATION);
        assertThat(broker.metadata.image().topics()).containsOnlyKeys("good");
        broker.scheduler.advance(30_001);
        assertThat(creation.errorOfRequested("bad")).isEqualTo(LEADER_NOT_AVAILABLE);
    }

    @Test
    void aChangeIsStoredOnlyIfItIsValidAndAcceptedInTime() {
        create(ALICE, false, "t");
        asked.clear();
        assertThat(alter(ALICE, false, append("no replica"))).containsExactly(INVALID_CONFIG);
        assertThat(alter(ALICE, false, new ConfigEdit("bad", ConfigEdit.Operation.DELETE, null)))
                .containsExactly(POLICY_VIOLATION);
        assertThat(asked).containsExactly("{bad=null}");

        threads.hold(ALICE.toString());
        List<ErrorCode> late = alter(ALICE, false, append("0:1"));
        assertThat(alter(BOB, false, append("0:2"))).containsExactly(NONE);
        broker.scheduler.advance(HeldCalls.TIMEOUT_MS + 1);
        assertThat(late).containsExactly(UNKNOWN_SERVER_ERROR);
        assertThat(broker.stored.of(ConfigEntity.topic("t")).values()).containsExactly("0:2");
    }

    @Test
    void aResultThatThePolicyHasNotSeenIsNotStored() {
        create(ALICE, false, "t");
        threads.hold(ALICE.toString());
        List<ErrorCode> overtaken = alter(ALICE, true, append("0:1"));
        assertThat(alter(BOB, true, append("0:2"))).containsExactly(NONE);

        threads.release();
        broker.scheduler.runReady();
        assertThat(overtaken).containsExactly(POLICY_VIOLATION);
        assertThat(broker.stored.of(ConfigEntity.topic("t")).values()).containsExactly("0:2");
        assertThat(alter(ALICE, true, append("0:1"))).containsExactly(NONE);
        assertThat(asked).last().isEqualTo("{leader.replication.throttled.replicas=0:2,0:1}");
    }
}
