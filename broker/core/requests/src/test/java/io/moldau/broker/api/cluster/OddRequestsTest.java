package io.moldau.broker.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.ProcessorTime;
import io.moldau.broker.api.OneBroker;
import io.moldau.broker.api.ServedHandlers;
import io.moldau.broker.api.configs.DescribeConfigsHandler;
import io.moldau.broker.api.configs.FakeLogLevels;
import io.moldau.broker.api.configs.Loggers;
import io.moldau.broker.api.topics.AutoCreation;
import io.moldau.broker.api.topics.CreateTopicsHandler;
import io.moldau.broker.api.topics.DeleteTopicsHandler;
import io.moldau.broker.api.topics.ElectLeadersHandler;
import io.moldau.broker.api.topics.MetadataHandler;
import io.moldau.protocol.api.EqualHashes;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.CreateTopicsRequest;
import io.moldau.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.moldau.protocol.message.CreateTopicsResponse;
import io.moldau.protocol.message.DeleteTopicsRequest;
import io.moldau.protocol.message.DeleteTopicsResponse;
import io.moldau.protocol.message.DescribeConfigsRequest;
import io.moldau.protocol.message.DescribeConfigsRequest.DescribeConfigsResource;
import io.moldau.protocol.message.DescribeConfigsResponse;
import io.moldau.protocol.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import io.moldau.protocol.message.ElectLeadersRequest;
import io.moldau.protocol.message.ElectLeadersRequest.TopicPartitions;
import io.moldau.protocol.message.ElectLeadersResponse;
import io.moldau.protocol.message.MetadataRequest;
import io.moldau.protocol.message.MetadataRequest.MetadataRequestTopic;
import io.moldau.protocol.message.MetadataResponse;
import io.moldau.protocol.message.MetadataResponse.MetadataResponseTopic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests that no sensible client sends get a valid response too, in every version, and at no higher cost. */
class OddRequestsTest {

    private final OneBroker broker = new OneBroker(Map.of("auto.create.topics.enable", "true"));
    private final ServedHandlers served = new ServedHandlers(
            broker.scheduler,
            new CreateTopicsHandler(broker.controller, broker.currentConfig, broker.metadata),
            new DeleteTopicsHandler(broker.controller, broker.loop, broker.metadata, broker.config.topicCreation()),
            new ElectLeadersHandler(broker.controller, broker.metadata),
            new DescribeConfigsHandler(
                    broker.currentConfig,
                    1,
                    broker.topicConfigs,
                    broker.metadata,
                    new Loggers(1, new FakeLogLevels(Map.of("root", "INFO")))),
            new MetadataHandler(
                    broker.metadata,
                    "cluster",
                    new AutoCreation(
                            broker.config.topicCreation(),
                            broker.controller,
                            broker.forwarder,
                            broker.metadata::image)));

    private CreateTopicsResponse create(String... names) {
        CreateTopicsRequest request = CreateTopicsRequest.builder()
                .topics(List.of(names).stream()
                        .map(name -> CreatableTopic.builder()
                                .name(name)
                                .numPartitions(1)
                                .replicationFactor((short) 1)
                                .build())
                        .toList())
                .build();
        return served.ask(request, CreateTopicsResponse.class).response();
    }

    private List<MetadataResponseTopic> metadata(String... names) {
        MetadataRequest request = MetadataRequest.builder()
                .topics(List.of(names).stream()
                        .map(name -> MetadataRequestTopic.builder().name(name).build())
                        .toList())
                .build();
        return served.ask(request, MetadataResponse.class).response().topics();
    }

    /** Kafka's Java client sends an empty name beside each id, not null. */
    @Test
    void topicsAreDescribedByTheirIds() {
        MetadataRequest request = MetadataRequest.builder()
                .topics(Stream.of("a", "b")
                        .map(name -> new MetadataRequestTopic(
                                create(name).topics().get(0).topicId(), ""))
                        .toList())
                .build();
        assertThat(served.ask(request, MetadataResponse.class).response().topics())
                .extracting(topic -> topic.name())
                .containsExactly("a", "b");
    }

    @Test
    void aCreatedTopicHasNoErrorMessage() {
        assertThat(create("t").topics().get(0).errorMessage()).isNull();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 5, 6})
    void aTopicWithoutANameCannotBeDeleted(int version) {
        DeleteTopicsRequest.Builder request = DeleteTopicsRequest.builder().timeoutMs(1_000);
        if (version < 6) {
            request.topicNames(List.of(""));
        } else {
            request.topics(List.of(
                    DeleteTopicsRequest.DeleteTopicState.builder().name("").build()));
        }

        DeleteTopicsResponse response =
                served.ask(request.build(), version, DeleteTopicsResponse.class).response();

        assertThat(response.responses().get(0).name()).isEmpty();
        assertThat(response.responses().get(0).errorCode()).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void electLeadersFailsWithoutAController(int version) {
        broker.store.expire();
        broker.scheduler.runReady();

        ElectLeadersResponse response = served.ask(
                        ElectLeadersRequest.builder()
                                .topicPartitions(List.of(new TopicPartitions("t", List.of(0))))
                                .build(),
                        version,
                        ElectLeadersResponse.class)
                .response();

        assertThat(response.errorCode()).isEqualTo(version == 0 ? 0 : ErrorCode.NOT_CONTROLLER.code());
        assertThat(response.replicaElectionResults()
                        .get(0)
                        .partitionResult()
                        .get(0)
                        .errorCode())
                .isEqualTo(ErrorCode.NOT_CONTROLLER.code());
    }

    /** The transaction coordinators could not use an ordinary topic of that name. */
    @Test
    void theTransactionStateTopicIsNotAutoCreatedAsAnOrdinaryTopic() {
        assertThat(metadata("__transaction_state").get(0).errorCode()).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE.code());
        broker.scheduler.runReady();
        assertThat(broker.metadata.image().topic("__transaction_state"))
                .isNotNull()
                .extracting(topic -> topic.partitions().size())
                .isEqualTo(broker.config.topicCreation().transactions().partitions());
    }

    @Test
    void aRepeatedTopicIsDescribedOnce() {
        create("t");
        assertThat(metadata("t", "t", "t")).hasSize(1);
    }

    @Test
    void aRepeatedResourceIsDescribedOnce() {
        DescribeConfigsResource one = DescribeConfigsResource.builder()
                .resourceType((byte) 4)
                .resourceName("1")
                .configurationKeys(List.of("num.partitions"))
                .build();
        DescribeConfigsResource other = DescribeConfigsResource.builder()
                .resourceType((byte) 4)
                .resourceName("1")
                .configurationKeys(List.of("broker.id"))
                .build();

        DescribeConfigsResponse response = served.ask(
                        DescribeConfigsRequest.builder()
                                .resources(List.of(one, other, one, other))
                                .build(),
                        DescribeConfigsResponse.class)
                .response();

        assertThat(response.results()).hasSize(1);
        assertThat(response.results().get(0).configs())
                .extracting(DescribeConfigsResourceResult::name)
                .containsExactlyInAnyOrder("num.partitions", "broker.id");
    }

    /** The hashes of these names are equal, and the names of their metrics must all be distinct. */
    @Test
    void topicNamesWithEqualHashesAreHandledInLinearTime() {
        List<String> names =
                EqualHashes.names(1 << 14).stream().map(name -> name + "_").toList();
        CreateTopicsRequest request = CreateTopicsRequest.builder()
                .topics(names.stream()
                        .map(name -> CreatableTopic.builder()
                                .name(name)
                                .numPartitions(1)
                                .replicationFactor((short) 1)
                                .build())
                        .toList())
                .validateOnly(true)
                .build();

        CreateTopicsResponse response = ProcessorTime.within(
                Duration.ofSeconds(30),
                () -> served.ask(request, CreateTopicsResponse.class).response());
        assertThat(response.topics()).allMatch(topic -> topic.errorCode() == 0).hasSize(names.size());
    }
}
