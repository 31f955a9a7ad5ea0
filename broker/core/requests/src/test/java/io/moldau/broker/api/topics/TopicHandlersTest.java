package io.moldau.broker.api.topics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.api.OneBroker;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.quota.RequestQuotas;
import io.moldau.broker.security.acl.Access;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.AlterPartitionReassignmentsRequest;
import io.moldau.protocol.message.AlterPartitionReassignmentsRequest.ReassignablePartition;
import io.moldau.protocol.message.AlterPartitionReassignmentsRequest.ReassignableTopic;
import io.moldau.protocol.message.AlterPartitionReassignmentsResponse;
import io.moldau.protocol.message.CreatePartitionsRequest;
import io.moldau.protocol.message.CreatePartitionsRequest.CreatePartitionsTopic;
import io.moldau.protocol.message.CreatePartitionsResponse;
import io.moldau.protocol.message.CreateTopicsRequest;
import io.moldau.protocol.message.CreateTopicsRequest.CreatableReplicaAssignment;
import io.moldau.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.moldau.protocol.message.CreateTopicsRequest.CreatableTopicConfig;
import io.moldau.protocol.message.CreateTopicsResponse;
import io.moldau.protocol.message.CreateTopicsResponse.CreatableTopicResult;
import io.moldau.protocol.message.DeleteTopicsRequest;
import io.moldau.protocol.message.DeleteTopicsRequest.DeleteTopicState;
import io.moldau.protocol.message.DeleteTopicsResponse;
import io.moldau.protocol.message.MetadataRequest;
import io.moldau.protocol.message.MetadataRequest.MetadataRequestTopic;
import io.moldau.protocol.message.MetadataResponse;
import io.moldau.protocol.message.MetadataResponse.MetadataResponseTopic;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TopicHandlersTest {

    private final OneBroker broker = new OneBroker(Map.of("auto.create.topics.enable", "false"));

    private static CreatableTopic.Builder topic(String name) {
        return CreatableTopic.builder().name(name).numPartitions(1).replicationFactor((short) 1);
    }

    private List<CreatableTopicResult> create(OneBroker at, boolean validateOnly, CreatableTopic... topics) {
        CreateTopicsHandler handler = new CreateTopicsHandler(at.controller, at.currentConfig, at.metadata);
        CreateTopicsResponse response = at.answer(respond -> handler.answer(
                Principal.ANONYMOUS,
                new CreateTopicsHandler.Denied(Set.of(), Set.of()),
                RequestQuotas.NONE,
                CreateTopicsRequest.builder()
                        .topics(List.of(topics))
                        .validateOnly(validateOnly)
                        .build(),
                respond));
        for (int version = 0; version <= 7; version++) {
            assertThat(response.size(version)).isPositive();
        }
        return response.topics();
    }

    private static ErrorCode error(int code) {
        return ErrorCode.of(code);
    }

    private MetadataResponse metadata(OneBroker at, int version, MetadataRequest request) {
        AutoCreation autoCreation =
                new AutoCreation(at.config.topicCreation(), at.controller, at.forwarder, at.metadata::image);
        MetadataResponse response =
                answer(new MetadataHandler(at.metadata, "cluster", autoCreation), request, version, OneBroker.LISTENER);
        at.scheduler.runReady();
        assertThat(response.size(version)).isPositive();
        return response;
    }

    private static MetadataRequest asking(String... names) {
        List<MetadataRequestTopic> topics = new ArrayList<>();
        for (String name : names) {
            topics.add(MetadataRequestTopic.builder().name(name).build());
        }
        return MetadataRequest.builder().topics(topics).build();
    }

    @Test
    void aCreatedTopicIsInTheNextMetadata() {
        CreatableTopicResult created = create(broker, false, topic("t").build()).get(0);
        assertThat(error(created.errorCode())).isEqualTo(ErrorCode.NONE);
        assertThat(created.numPartitions()).isEqualTo(1);
        assertThat(created.replicationFactor()).isEqualTo((short) 1);
        assertThat(created.configs()).anyMatch(c -> c.name().equals("retention.ms"));

        MetadataResponseTopic known = metadata(broker, 12, asking("t")).topics().get(0);
        assertThat(known.topicId()).isEqualTo(created.topicId());
        assertThat(known.partitions().get(0).leaderId()).isEqualTo(1);
        assertThat(known.partitions().get(0).isrNodes()).isEqualTo(List.of(1));
    }

    @Test
    void aBrokerWithoutMetadataDeniesNoTopicAndCreatesNone() {
        MetadataCache nothing = new MetadataCache(broker.loop);
        AutoCreation autoCreation =
                new AutoCreation(broker.config.topicCreation(), broker.controller, broker.forwarder, nothing::image);
        MetadataHandler untold = new MetadataHandler(nothing, "cluster", autoCreation);
        MetadataRequest request = MetadataRequest.builder()
                .topics(List.of(MetadataRequestTopic.builder().name("t").build()))
                .allowAutoTopicCreation(true)
                .build();
        MetadataResponse response = answer(untold, request, 12, OneBroker.LISTENER);
        assertThat(error(response.topics().get(0).errorCode())).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE);
        broker.scheduler.runReady();
        assertThat(broker.metadata.image().topics()).isEmpty();
    }

    @Test
    void omittedPartitionAndReplicaCountsDefaultToTheBrokersSettings() {
        OneBroker four = new OneBroker(Map.of("num.partitions", "4"));
        CreatableTopicResult created = create(
                        four,
                        false,
                        topic("t")
                                .numPartitions(-1)
                                .replicationFactor((short) -1)
                                .build())
                .get(0);
        assertThat(created.numPartitions()).isEqualTo(4);
    }

    @Test
    void eachTopicHasItsOwnError() {
        List<CreatableTopicResult> results = create(
                broker,
                false,
                topic("good").build(),
                topic("no/name").build(),
                topic("twice").build(),
                topic("twice").build(),
                topic("unknownKey")
                        .configs(List.of(CreatableTopicConfig.builder()
                                .name("retention.msec")
                                .value("5")
                                .build()))
                        .build(),
                topic("nullValue")
                        .configs(List.of(CreatableTopicConfig.builder()
                                .name("retention.ms")
                                .value(null)
                                .build()))
                        .build(),
                topic("both")
                        .assignments(List.of(CreatableReplicaAssignment.builder()
                                .partitionIndex(0)
                                .brokerIds(List.of(1))
                                .build()))
                        .build(),
                topic("tooMany").replicationFactor((short) 2).build());
        assertThat(results.stream().map(r -> r.name() + " " + error(r.errorCode())))
                .containsExactly(
                        "good NONE",
                        "no/name INVALID_TOPIC_EXCEPTION",
                        "twice INVALID_REQUEST",
                        "unknownKey INVALID_CONFIG",
                        "nullValue INVALID_CONFIG",
                        "both INVALID_REQUEST",
                        "tooMany INVALID_REPLICATION_FACTOR");
        assertThat(results.stream().skip(1)).allMatch(r -> r.errorMessage() != null);
        assertThat(error(create(broker, false, topic("good").build()).get(0).errorCode()))
                .isEqualTo(ErrorCode.TOPIC_ALREADY_EXISTS);
    }

    private static CreatableTopic configured(String name, String... settings) {
        List<CreatableTopicConfig> configs = new ArrayList<>();
        for (int i = 0; i < settings.length; i += 2) {
            configs.add(CreatableTopicConfig.builder()
                    .name(settings[i])
                    .value(settings[i + 1])
                    .build());
        }
        return topic(name).configs(configs).build();
    }

    @Test
    void contradictorySettingsAreRefused() {
        CreatableTopic crossed = configured("t", "min.compaction.lag.ms", "200", "max.compaction.lag.ms", "100");
        for (boolean validateOnly : new boolean[] {true, false}) {
            assertThat(error(create(broker, validateOnly, crossed).get(0).errorCode()))
                    .isEqualTo(ErrorCode.INVALID_CONFIG);
        }
        OneBroker bounded = new OneBroker(Map.of("log.cleaner.max.compaction.lag.ms", "100"));
        CreatableTopicResult refused = create(bounded, false, configured("t", "min.compaction.lag.ms", "200"))
                .get(0);
        assertThat(error(refused.errorCode())).isEqualTo(ErrorCode.INVALID_CONFIG);
        assertThat(refused.errorMessage())
                .isEqualTo("min.compaction.lag.ms=200: must be at most max.compaction.lag.ms=100");
    }

    @Test
    void numbersAreParsedAlikeEverywhere() {
        List<CreatableTopicResult> results = create(
                broker,
                false,
                configured("ideographic", "min.insync.replicas", "\u30001"),
                configured("blank", "min.insync.replicas", " 1 "),
                configured("aboveReplicas", "min.insync.replicas", " 2 "),
                configured("tiered", "remote.storage.enable", " TRUE "));
        assertThat(results.stream().map(r -> r.name() + " " + error(r.errorCode())))
                .containsExactly(
                        "ideographic INVALID_CONFIG", "blank NONE", "aboveReplicas NONE", "tiered INVALID_CONFIG");
    }

    @Test
    void validationCreatesNothing() {
        assertThat(error(create(broker, true, topic("t").build()).get(0).errorCode()))
                .isEqualTo(ErrorCode.NONE);
        assertThat(broker.tree.paths()).doesNotContain("/brokers/topics/t");
    }

    @Test
    void theResponseWaitsUntilThisBrokerKnowsTheLeaders() {
        broker.holdBack = true;
        CreateTopicsHandler handler = new CreateTopicsHandler(broker.controller, broker.currentConfig, broker.metadata);
        List<CreateTopicsResponse> answers = new ArrayList<>();
        CreateTopicsRequest.Builder request = CreateTopicsRequest.builder().timeoutMs(500);
        handler.answer(
                Principal.ANONYMOUS,
                new CreateTopicsHandler.Denied(Set.of(), Set.of()),
                RequestQuotas.NONE,
                request.topics(List.of(topic("t").build())).build(),
                answers::add);
        broker.scheduler.advance(499);
        assertThat(answers).isEmpty();
        broker.release();
        assertThat(error(answers.get(0).topics().get(0).errorCode())).isEqualTo(ErrorCode.NONE);

        broker.holdBack = true;
        handler.answer(
                Principal.ANONYMOUS,
                new CreateTopicsHandler.Denied(Set.of(), Set.of()),
                RequestQuotas.NONE,
                request.topics(List.of(topic("u").build())).build(),
                answers::add);
        broker.scheduler.advance(500);
        assertThat(error(answers.get(1).topics().get(0).errorCode())).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
        broker.release();
        assertThat(answers).hasSize(2);
    }

    @Test
    void withoutASessionThereIsNoController() {
        broker.store.expire();
        broker.scheduler.runReady();
        assertThat(error(create(broker, false, topic("t").build()).get(0).errorCode()))
                .isEqualTo(ErrorCode.NOT_CONTROLLER);
    }

    private DeleteTopicsResponse delete(int version, int timeoutMs, DeleteTopicState... topics) {
        DeleteTopicsHandler handler =
                new DeleteTopicsHandler(broker.controller, broker.loop, broker.metadata, broker.config.topicCreation());
        List<DeleteTopicsResponse> answers = new ArrayList<>();
        DeleteTopicsRequest.Builder request = DeleteTopicsRequest.builder().timeoutMs(timeoutMs);
        if (version >= 6) {
            request.topics(List.of(topics));
        } else {
            List<String> names = new ArrayList<>();
            for (DeleteTopicState topic : topics) {
                names.add(String.valueOf(topic.name()));
            }
            request.topicNames(names);
        }
        handler.answer(
                handler.targets(Access.UNRESTRICTED, request.build(), version),
                RequestQuotas.NONE,
                request.build().timeoutMs(),
                answers::add);
        broker.scheduler.advance(Math.max(0, timeoutMs));
        assertThat(answers).hasSize(1);
        assertThat(answers.get(0).size(version)).isPositive();
        return answers.get(0);
    }

    private static DeleteTopicState named(String name) {
        return DeleteTopicState.builder().name(name).build();
    }

    @Test
    void aDeletedTopicCanBeCreatedAtOnce() {
        create(broker, false, topic("t").build());
        assertThat(error(delete(1, 1_000, named("t")).responses().get(0).errorCode()))
                .isEqualTo(ErrorCode.NONE);
        assertThat(metadata(broker, 1, asking("t")).topics().get(0).errorCode())
                .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
        assertThat(error(create(broker, false, topic("t").build()).get(0).errorCode()))
                .isEqualTo(ErrorCode.NONE);
    }

    @Test
    void topicsAreDeletedById() {
        Uuid id = create(broker, false, topic("t").build()).get(0).topicId();
        assertThat(delete(6, 1_000, DeleteTopicState.builder().topicId(id).build())
                        .responses()
                        .get(0)
                        .name())
                .isEqualTo("t");
        assertThat(error(delete(6, 1_000, DeleteTopicState.builder().topicId(id).build())
                        .responses()
                        .get(0)
                        .errorCode()))
                .isEqualTo(ErrorCode.UNKNOWN_TOPIC_ID);
    }

    @Test
    void invalidDeletionsHaveAnErrorMessage() {
        create(broker, false, topic("t").build());
        DeleteTopicsResponse response =
                delete(5, 1_000, named("none"), named("t"), named("t"), named("__consumer_offsets"));
        assertThat(response.responses().stream().map(r -> r.name() + " " + error(r.errorCode())))
                .containsExactly(
                        "none UNKNOWN_TOPIC_OR_PARTITION",
                        "t INVALID_REQUEST",
                        "t INVALID_REQUEST",
                        "__consumer_offsets INVALID_TOPIC_EXCEPTION");
    }

    @Test
    void aDeletionSucceedsAndContinuesWhileAReplicaDoesNotAnswer() {
        create(broker, false, topic("t").build());
        broker.deletes = false;
        assertThat(error(delete(1, 500, named("t")).responses().get(0).errorCode()))
                .isEqualTo(ErrorCode.NONE);
        assertThat(broker.metadata.image().topic("t")).isNull();
        assertThat(broker.tree.paths()).contains("/admin/delete_topics/t");
    }

    @Test
    void aDeletionTimesOutWithoutATimeoutOrWhileTheMetadataHasTheTopic() {
        create(broker, false, topic("t").build(), topic("u").build());
        assertThat(error(delete(1, 0, named("t")).responses().get(0).errorCode()))
                .isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
        broker.holdBack = true;
        assertThat(error(delete(1, 500, named("u")).responses().get(0).errorCode()))
                .isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
        broker.release();
        assertThat(broker.metadata.image().topics()).isEmpty();
    }

    @Test
    void oldClientsLearnOfDisabledDeletionInAnErrorThatTheyKnow() {
        OneBroker keeping = new OneBroker(Map.of("delete.topic.enable", "false"));
        var handler = new DeleteTopicsHandler(
                keeping.controller, keeping.loop, keeping.metadata, keeping.config.topicCreation());
        var request = DeleteTopicsRequest.builder().topicNames(List.of("t")).build();
        List<ErrorCode> errors = new ArrayList<>();
        for (int version = 2; version <= 3; version++) {
            handler.answer(
                    handler.targets(Access.UNRESTRICTED, request, version),
                    RequestQuotas.NONE,
                    request.timeoutMs(),
                    response -> errors.add(error(response.responses().get(0).errorCode())));
        }
        assertThat(errors).containsExactly(ErrorCode.INVALID_REQUEST, ErrorCode.TOPIC_DELETION_DISABLED);
    }

    @Test
    void noClientCreatesTheTopicOfTheClustersMetadata() {
        OneBroker eager = new OneBroker(Map.of("auto.create.topics.enable", "true"));
        assertThat(error(create(eager, false, topic("__cluster_metadata").build())
                        .get(0)
                        .errorCode()))
                .isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(error(metadata(eager, 4, asking("__cluster_metadata"))
                        .topics()
                        .get(0)
                        .errorCode()))
                .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(eager.metadata.image().topics()).isEmpty();
    }

    @Test
    void partitionsAreAdded() {
        create(broker, false, topic("t").build());
        CreatePartitionsHandler handler = new CreatePartitionsHandler(broker.controller, broker.metadata);
        CreatePartitionsResponse response = broker.answer(respond -> handler.answer(
                Set.of(),
                RequestQuotas.NONE,
                CreatePartitionsRequest.builder()
                        .topics(List.of(
                                CreatePartitionsTopic.builder()
                                        .name("t")
                                        .count(3)
                                        .assignments(null)
                                        .build(),
                                CreatePartitionsTopic.builder()
                                        .name("none")
                                        .count(3)
                                        .assignments(null)
                                        .build()))
                        .build(),
                respond));
        assertThat(response.results().stream().map(r -> r.name() + " " + error(r.errorCode())))
                .containsExactly("t NONE", "none UNKNOWN_TOPIC_OR_PARTITION");
        assertThat(metadata(broker, 9, asking("t")).topics().get(0).partitions())
                .hasSize(3);
    }

    @Test
    void anEmptyListOfAssignmentsIsTheLastReasonToRefuseMorePartitions() {
        create(broker, false, topic("grows").build(), topic("stays").build());
        CreatePartitionsHandler handler = new CreatePartitionsHandler(broker.controller, broker.metadata);
        var request = CreatePartitionsRequest.builder()
                .topics(List.of(
                        new CreatePartitionsTopic("grows", 9, List.of()),
                        new CreatePartitionsTopic("stays", 1, List.of()),
                        new CreatePartitionsTopic("none", 9, List.of())))
                .build();

        CreatePartitionsResponse response =
                broker.answer(respond -> handler.answer(Set.of(), RequestQuotas.NONE, request, respond));

        assertThat(response.results().stream().map(r -> r.name() + " " + error(r.errorCode())))
                .containsExactly(
                        "grows INVALID_REPLICA_ASSIGNMENT",
                        "stays INVALID_PARTITIONS",
                        "none UNKNOWN_TOPIC_OR_PARTITION");
    }

    @Test
    void nullOrInVersionZeroAnEmptyListRequestsAllTopics() {
        create(broker, false, topic("a").build(), topic("b").build());
        assertThat(metadata(broker, 1, MetadataRequest.builder().topics(null).build())
                        .topics())
                .hasSize(2);
        assertThat(metadata(broker, 0, asking()).topics()).hasSize(2);
        assertThat(metadata(broker, 1, asking()).topics()).isEmpty();
    }

    @Test
    void aRefusedReassignmentNamesItsPartitions() {
        var request = AlterPartitionReassignmentsRequest.builder()
                .topics(List.of(new ReassignableTopic("t", List.of(new ReassignablePartition(3, null)))))
                .build();

        var response = (AlterPartitionReassignmentsResponse) new AlterPartitionReassignmentsHandler(broker.controller)
                .failure(request, new ApiException(ErrorCode.CLUSTER_AUTHORIZATION_FAILED));

        assertThat(response.responses().get(0).partitions())
                .map(partition -> partition.partitionIndex() + " " + error(partition.errorCode()))
                .containsExactly("3 CLUSTER_AUTHORIZATION_FAILED");
    }

    @Test
    void unknownTopicsHaveTheirError() {
        MetadataRequest byId = MetadataRequest.builder()
                .topics(List.of(MetadataRequestTopic.builder()
                        .name(null)
                        .topicId(new Uuid(1, 2))
                        .build()))
                .build();
        assertThat(error(metadata(broker, 12, byId).topics().get(0).errorCode()))
                .isEqualTo(ErrorCode.UNKNOWN_TOPIC_ID);
        assertThat(error(metadata(broker, 4, asking("a/b")).topics().get(0).errorCode()))
                .isEqualTo(ErrorCode.INVALID_TOPIC_EXCEPTION);
        MetadataHandler handler = new MetadataHandler(
                broker.metadata,
                "cluster",
                new AutoCreation(
                        broker.config.topicCreation(), broker.controller, broker.forwarder, broker.metadata::image));
        assertThatThrownBy(() -> answer(handler, byId, 10, OneBroker.LISTENER)).isInstanceOf(ApiException.class);
        assertThat(handler.failure(byId, new ApiException(ErrorCode.INVALID_REQUEST))
                        .size(10))
                .isPositive();
    }

    @Test
    void topicsAreAutoCreatedOnlyIfConfigured() {
        assertThat(error(metadata(broker, 4, asking("t")).topics().get(0).errorCode()))
                .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        OneBroker eager = new OneBroker(Map.of("auto.create.topics.enable", "true"));
        assertThat(error(metadata(eager, 4, asking("t")).topics().get(0).errorCode()))
                .isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE);
        assertThat(error(metadata(eager, 4, asking("t")).topics().get(0).errorCode()))
                .isEqualTo(ErrorCode.NONE);
        MetadataRequest shy = MetadataRequest.builder()
                .topics(asking("u").topics())
                .allowAutoTopicCreation(false)
                .build();
        assertThat(error(metadata(eager, 4, shy).topics().get(0).errorCode()))
                .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void autoCreationIsBounded() {
        OneBroker eager = new OneBroker(Map.of("auto.create.topics.enable", "true"));
        AutoCreation autoCreation = new AutoCreation(
                eager.config.topicCreation(), eager.controller, eager.forwarder, eager.metadata::image);
        for (int i = 0; i < AutoCreation.MAX_IN_FLIGHT; i++) {
            assertThat(autoCreation.request(Principal.ANONYMOUS, "t" + i, RequestQuotas.NONE))
                    .isTrue();
        }
        assertThat(autoCreation.request(Principal.ANONYMOUS, "onemore", RequestQuotas.NONE))
                .isFalse();
        eager.scheduler.runReady();
        assertThat(autoCreation.request(Principal.ANONYMOUS, "onemore", RequestQuotas.NONE))
                .isTrue();
    }

    @Test
    void anUnknownListenerHasNoBrokers() {
        create(broker, false, topic("t").build());
        AutoCreation autoCreation = new AutoCreation(
                broker.config.topicCreation(), broker.controller, broker.forwarder, broker.metadata::image);
        MetadataHandler handler = new MetadataHandler(broker.metadata, "cluster", autoCreation);
        MetadataResponse response = answer(handler, asking("t"), 9, "INTERNAL");
        assertThat(response.brokers()).isEmpty();
        assertThat(response.topics().get(0).partitions().get(0).leaderId()).isEqualTo(-1);
        assertThat(response.topics().get(0).partitions().get(0).errorCode())
                .isEqualTo(ErrorCode.LISTENER_NOT_FOUND.code());
        assertThat(answer(handler, asking("t"), 5, "INTERNAL")
                        .topics()
                        .get(0)
                        .partitions()
                        .get(0)
                        .errorCode())
                .isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE.code());
    }

    private static MetadataResponse answer(
            MetadataHandler handler, MetadataRequest request, int version, String listener) {
        return handler.complete(
                handler.draft(Access.UNRESTRICTED, request, version, listener),
                Principal.ANONYMOUS,
                RequestQuotas.NONE);
    }
}
