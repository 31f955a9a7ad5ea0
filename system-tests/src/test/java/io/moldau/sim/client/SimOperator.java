package io.moldau.sim.client;

import io.moldau.config.ClientConfig;
import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.AlterPartitionReassignmentsRequest;
import io.moldau.protocol.message.AlterPartitionReassignmentsRequest.ReassignablePartition;
import io.moldau.protocol.message.AlterPartitionReassignmentsRequest.ReassignableTopic;
import io.moldau.protocol.message.AlterPartitionReassignmentsResponse;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ConsumerGroupHeartbeatRequest;
import io.moldau.protocol.message.ConsumerGroupHeartbeatResponse;
import io.moldau.protocol.message.CreateTopicsRequest;
import io.moldau.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.moldau.protocol.message.CreateTopicsRequest.CreatableTopicConfig;
import io.moldau.protocol.message.CreateTopicsResponse;
import io.moldau.protocol.message.DeleteRecordsRequest;
import io.moldau.protocol.message.DeleteRecordsRequest.DeleteRecordsPartition;
import io.moldau.protocol.message.DeleteRecordsRequest.DeleteRecordsTopic;
import io.moldau.protocol.message.DeleteRecordsResponse;
import io.moldau.protocol.message.DeleteTopicsRequest;
import io.moldau.protocol.message.DeleteTopicsResponse;
import io.moldau.protocol.message.ElectLeadersRequest;
import io.moldau.protocol.message.ElectLeadersResponse;
import io.moldau.protocol.message.IncrementalAlterConfigsRequest;
import io.moldau.protocol.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import io.moldau.protocol.message.IncrementalAlterConfigsRequest.AlterableConfig;
import io.moldau.protocol.message.IncrementalAlterConfigsResponse;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.ClusterMetadata;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import io.moldau.sim.World;
import io.moldau.sim.check.AcknowledgedRecords;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.SimProcess;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * An operator who changes topics with one request after the other; the client repeats each request until the cluster
 * has carried it out or the topic is deleted.
 */
public final class SimOperator {

    private static final int TIMEOUT_MS = 3_000;
    private static final int RETRY_MS = 300;
    private static final int ANY_BROKER = -2;
    private static final int DEFAULT_REPLICAS = -1;

    /** From version 6 on, the request names topics in another field. */
    private static final int LAST_DELETE_BY_NAMES = 5;

    private static final byte TOPIC = 2;
    private static final byte GROUP = 32;
    private static final byte SET = 0;
    private static final byte DELETE = 1;
    private static final byte UNCLEAN = 1;

    /** The client does not repeat a request after these. */
    private static final Set<ErrorCode> FINAL = Set.of(
            ErrorCode.NONE,
            ErrorCode.ELECTION_NOT_NEEDED,
            ErrorCode.TOPIC_ALREADY_EXISTS,
            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
            ErrorCode.OFFSET_OUT_OF_RANGE);

    private final SimLoop loop;
    private final ClusterClient client;
    private final AcknowledgedRecords records;
    private final MemoryTree tree;
    private final Queue<Runnable> requests = new ArrayDeque<>();
    private @Nullable ApiMessage last;
    private ErrorCode lastError = ErrorCode.NONE;

    public SimOperator(World world, SimProcess process) {
        this.loop = process.loop("operator");
        this.records = world.records();
        this.tree = world.zooKeeper().tree();
        this.client = new ClusterClient(
                ClientConfig.of(Map.of("bootstrap.servers", world.bootstrap(), "metadata.max.age.ms", "2000")),
                false,
                world.network().transport(process.name(), process, List.of(loop)),
                loop,
                process.clock(),
                process.newChance());
    }

    /** Whether every request has been carried out. */
    public boolean isDone() {
        return requests.isEmpty();
    }

    /** Creates a topic with the brokers' default number of replicas. */
    public void createTopic(String topic, int partitions, Map<String, String> settings) {
        createTopic(topic, partitions, DEFAULT_REPLICAS, settings);
    }

    public void createTopic(String topic, int partitions, int replicas, Map<String, String> settings) {
        CreateTopicsRequest request = CreateTopicsRequest.builder()
                .topics(List.of(CreatableTopic.builder()
                        .name(topic)
                        .numPartitions(partitions)
                        .replicationFactor((short) replicas)
                        .configs(settings.entrySet().stream()
                                .map(entry -> new CreatableTopicConfig(entry.getKey(), entry.getValue()))
                                .toList())
                        .build()))
                .timeoutMs(TIMEOUT_MS)
                .build();
        add(() -> {
            client.addTopics(List.of(topic));
            client.sendToController(call(
                    request,
                    CreateTopicsResponse.class,
                    answer -> answer.topics().get(0).errorCode()));
        });
    }

    public void deleteTopic(String topic) {
        DeleteTopicsRequest request = DeleteTopicsRequest.builder()
                .topicNames(List.of(topic))
                .timeoutMs(TIMEOUT_MS)
                .build();
        add(() -> {
            records.onTopicDeletion(topic);
            client.sendToController(call(
                            request,
                            DeleteTopicsResponse.class,
                            answer -> answer.responses().get(0).errorCode())
                    .withVersions(0, LAST_DELETE_BY_NAMES));
        });
        // The response does not wait for offline replicas, and the name is taken until they are deleted.
        add(() -> {
            if (tree.czxid(StorePaths.deletion(topic)) >= 0) {
                onAnswer(ErrorCode.REQUEST_TIMED_OUT);
            } else {
                records.onTopicDeleted(topic, loop.process().timeline().nowNs());
                onAnswer(ErrorCode.NONE);
            }
        });
    }

    /** Changes one setting of a topic; null restores the broker's default. */
    public void configure(String topic, String key, @Nullable String value) {
        if (key.equals("cleanup.policy") || (key.startsWith("retention.") && !"-1".equals(value))) {
            records.onRetention(topic);
        }
        AlterableConfig change = new AlterableConfig(key, value == null ? DELETE : SET, value);
        alter(new AlterConfigsResource(TOPIC, topic, List.of(change)));
    }

    private void alter(AlterConfigsResource resource) {
        IncrementalAlterConfigsRequest request = IncrementalAlterConfigsRequest.builder()
                .resources(List.of(resource))
                .build();
        add(() -> client.sendToAny(call(
                request,
                IncrementalAlterConfigsResponse.class,
                answer -> answer.responses().get(0).errorCode())));
    }

    /** Sets settings of a group. */
    public void configureGroup(String group, Map<String, String> settings) {
        alter(new AlterConfigsResource(
                GROUP,
                group,
                settings.entrySet().stream()
                        .map(entry -> new AlterableConfig(entry.getKey(), SET, entry.getValue()))
                        .toList()));
    }

    /** Deletes the records before an offset. */
    public void deleteRecords(TopicPartition partition, long offset) {
        DeleteRecordsRequest request = new DeleteRecordsRequest(
                List.of(new DeleteRecordsTopic(
                        partition.topic(), List.of(new DeleteRecordsPartition(partition.partition(), offset)))),
                TIMEOUT_MS);
        add(() -> {
            records.onRecordDeletion(partition, offset);
            client.addTopics(List.of(partition.topic()));
            ClusterMetadata.Broker leader = client.metadata().leader(partition);
            client.send(
                    leader == null ? ANY_BROKER : leader.id(),
                    call(
                            request,
                            DeleteRecordsResponse.class,
                            answer -> answer.topics().get(0).partitions().get(0).errorCode()));
        });
    }

    /** Moves a partition to these brokers, the preferred leader first. */
    public void reassign(TopicPartition partition, List<Integer> replicas) {
        AlterPartitionReassignmentsRequest request = AlterPartitionReassignmentsRequest.builder()
                .topics(List.of(new ReassignableTopic(
                        partition.topic(), List.of(new ReassignablePartition(partition.partition(), replicas)))))
                .timeoutMs(TIMEOUT_MS)
                .build();
        add(() -> client.sendToController(
                call(request, AlterPartitionReassignmentsResponse.class, SimOperator::errorOf)));
    }

    /** Lets a replica lead that may lack records, unless the partition has a leader by then. */
    public void electUncleanly(TopicPartition partition) {
        ElectLeadersRequest request = ElectLeadersRequest.builder()
                .electionType(UNCLEAN)
                .topicPartitions(List.of(
                        new ElectLeadersRequest.TopicPartitions(partition.topic(), List.of(partition.partition()))))
                .timeoutMs(TIMEOUT_MS)
                .build();
        add(() -> client.sendToController(call(
                request,
                ElectLeadersResponse.class,
                answer -> answer.errorCode() != ErrorCode.NONE.code()
                        ? answer.errorCode()
                        : answer.replicaElectionResults()
                                .get(0)
                                .partitionResult()
                                .get(0)
                                .errorCode())));
    }

    /** Sends one heartbeat for a member that does nothing else. */
    public void heartbeat(int coordinator, ConsumerGroupHeartbeatRequest request) {
        add(() -> client.send(
                coordinator,
                call(request, ConsumerGroupHeartbeatResponse.class, ConsumerGroupHeartbeatResponse::errorCode)));
    }

    /** Sends a request until it has a response, whatever that says. */
    public <R extends ApiMessage> void askController(ApiMessage request, Class<R> type, Consumer<R> done) {
        add(() -> client.sendToController(call(request, type, answer -> {
            done.accept(answer);
            return ErrorCode.NONE.code();
        })));
    }

    private static int errorOf(AlterPartitionReassignmentsResponse answer) {
        return answer.errorCode() != ErrorCode.NONE.code()
                ? answer.errorCode()
                : answer.responses().get(0).partitions().get(0).errorCode();
    }

    private void add(Runnable request) {
        requests.add(request);
        if (requests.size() == 1) {
            loop.execute(request);
        }
    }

    private <R extends ApiMessage> Call<R> call(ApiMessage request, Class<R> type, ToIntFunction<R> errorOf) {
        Consumer<ErrorCode> done = this::onAnswer;
        last = request;
        return Call.of(request, type, TIMEOUT_MS + 1_000, new RpcCallback<>() {
            @Override
            public void onResponse(R response, int version) {
                done.accept(ErrorCode.of((short) errorOf.applyAsInt(response)));
            }

            @Override
            public void onFailure(RpcFailure failure) {
                done.accept(ErrorCode.REQUEST_TIMED_OUT);
            }
        });
    }

    private void onAnswer(ErrorCode error) {
        lastError = error;
        if (FINAL.contains(error)) {
            requests.remove();
            Runnable next = requests.peek();
            if (next != null) {
                loop.execute(next);
            }
        } else {
            client.refreshMetadata();
            Loop.Timer unused = loop.schedule(RETRY_MS, requests.element());
        }
    }

    @Override
    public String toString() {
        return requests.size() + " requests remain; the last error is " + lastError + " for " + last;
    }
}
