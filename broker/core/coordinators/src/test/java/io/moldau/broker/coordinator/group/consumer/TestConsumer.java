package io.moldau.broker.coordinator.group.consumer;

import static io.moldau.broker.coordinator.group.GroupFixture.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.group.GroupFixture;
import io.moldau.broker.coordinator.group.Reply;
import io.moldau.broker.coordinator.group.common.GroupCaller;
import io.moldau.broker.coordinator.group.record.PartitionId;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ConsumerGroupHeartbeatRequest;
import io.moldau.protocol.message.ConsumerGroupHeartbeatResponse;
import io.moldau.protocol.message.ConsumerGroupHeartbeatResponse.TopicPartitions;
import io.moldau.protocol.message.OffsetCommitRequest;
import io.moldau.protocol.runtime.Loop;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullUnmarked;

/** A member of the consumer protocol. Like Kafka's, it sends all fields only when it joins or after an error. */
@NullUnmarked
final class TestConsumer implements MemberClient {
    static final int REBALANCE_MS = 60_000;

    private final GroupFixture fixture;
    String id;
    String instanceId;
    String assignor;
    List<String> topics = List.of("orders");
    String pattern = "";
    Predicate<String> rights = topic -> true;
    boolean connected = true;
    int port;

    int epoch;
    int intervalMs;
    boolean sendsAll = true;

    /** What the coordinator has assigned last. */
    final SortedSet<PartitionId> told = new TreeSet<>();

    /** What it consumes: it takes partitions at once, and gives them up with {@link #revoke}. */
    final SortedSet<PartitionId> owned = new TreeSet<>();

    private Set<PartitionId> reported = Set.of();
    private ConsumerGroupHeartbeatRequest last;

    TestConsumer(GroupFixture fixture, String id) {
        this.fixture = fixture;
        this.id = id;
    }

    TestConsumer asStatic(String instance) {
        instanceId = instance;
        return this;
    }

    TestConsumer subscribe(List<String> names, String regex) {
        topics = names;
        pattern = regex;
        sendsAll = true;
        return this;
    }

    ConsumerGroupHeartbeatRequest.Builder request() {
        var request = ConsumerGroupHeartbeatRequest.builder()
                .groupId(GROUP)
                .memberId(id)
                .memberEpoch(epoch)
                .instanceId(instanceId);
        if (sendsAll) {
            request.rebalanceTimeoutMs(REBALANCE_MS)
                    .subscribedTopicNames(topics)
                    .subscribedTopicRegex(pattern)
                    .serverAssignor(assignor);
        }
        if (sendsAll || !reported.equals(owned)) {
            request.topicPartitions(PartitionId.byTopic(owned, ConsumerGroupHeartbeatRequest.TopicPartitions::new));
        }
        return request;
    }

    Reply<ConsumerGroupHeartbeatResponse> send() {
        return send(request().build());
    }

    Reply<ConsumerGroupHeartbeatResponse> send(ConsumerGroupHeartbeatRequest request) {
        reported = Set.copyOf(owned);
        sendsAll = false;
        last = request;
        return deliver(request);
    }

    /** Sends the last fields again on a new connection, as librdkafka does after a timeout. */
    Reply<ConsumerGroupHeartbeatResponse> repeat() {
        port++;
        return deliver(last);
    }

    private Reply<ConsumerGroupHeartbeatResponse> deliver(ConsumerGroupHeartbeatRequest request) {
        Reply<ConsumerGroupHeartbeatResponse> reply = new Reply<>();
        HeartbeatCall call = new HeartbeatCall(request, this);
        call.check(fixture.cluster.settings);
        fixture.loop.call(() -> fixture.shard.consumer().heartbeat(call, reply));
        return reply;
    }

    ErrorCode take(ConsumerGroupHeartbeatResponse response) {
        ErrorCode error = ErrorCode.of(response.errorCode());
        if (error == ErrorCode.NONE) {
            epoch = response.memberEpoch();
            intervalMs = response.heartbeatIntervalMs();
            if (response.assignment() != null) {
                told.clear();
                told.addAll(PartitionId.of(
                        response.assignment().topicPartitions(),
                        TopicPartitions::topicId,
                        TopicPartitions::partitions));
                owned.addAll(told);
            }
        } else if (error == ErrorCode.FENCED_MEMBER_EPOCH
                || error == ErrorCode.UNKNOWN_MEMBER_ID
                || error == ErrorCode.GROUP_ID_NOT_FOUND) {
            lose();
        } else {
            sendsAll = true;
        }
        return error;
    }

    void lose() {
        epoch = 0;
        told.clear();
        owned.clear();
        sendsAll = true;
    }

    /** Sends a heartbeat and takes its response. */
    ErrorCode beat() {
        return take(send().get());
    }

    void revoke() {
        owned.retainAll(told);
    }

    /** Sends a heartbeat, gives up what it must, and confirms that. */
    TestConsumer follow() {
        assertThat(beat()).isEqualTo(ErrorCode.NONE);
        while (!owned.equals(told)) {
            revoke();
            assertThat(beat()).isEqualTo(ErrorCode.NONE);
        }
        return this;
    }

    Reply<ConsumerGroupHeartbeatResponse> leave(int withEpoch) {
        lose();
        var reply = send(ConsumerGroupHeartbeatRequest.builder()
                .groupId(GROUP)
                .memberId(id)
                .instanceId(instanceId)
                .memberEpoch(withEpoch)
                .build());
        sendsAll = true;
        return reply;
    }

    OffsetCommitRequest commitRequest(PartitionId partition, int withEpoch) {
        return OffsetCommitRequest.builder()
                .groupId(GROUP)
                .memberId(id)
                .generationIdOrMemberEpoch(withEpoch)
                .topics(List.of(GroupFixture.topic(
                        fixture.cluster.image().topic(partition.topic()).name(), partition.partition(), 5, "")))
                .build();
    }

    ErrorCode commit(PartitionId partition, int withEpoch) {
        return GroupFixture.onlyError(fixture.commit(commitRequest(partition, withEpoch)));
    }

    List<String> names() {
        return owned.stream().map(fixture.cluster::nameOf).toList();
    }

    @Override
    public GroupCaller caller() {
        return new GroupCaller("client", "/127.0.0.1", 1);
    }

    @Override
    public void describable(List<String> topics, Loop loop, Consumer<List<String>> then) {
        then.accept(topics.stream().filter(rights).toList());
    }

    boolean hasNewRights;

    @Override
    public boolean hasRightsOf(MemberClient earlier) {
        return !hasNewRights;
    }

    @Override
    public InetSocketAddress peer() {
        return new InetSocketAddress(port);
    }

    @Override
    public boolean isConnected() {
        return connected;
    }
}
