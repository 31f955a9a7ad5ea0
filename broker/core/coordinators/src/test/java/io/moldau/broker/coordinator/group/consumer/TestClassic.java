package io.moldau.broker.coordinator.group.consumer;

import static io.moldau.broker.coordinator.group.GroupFixture.GROUP;

import io.moldau.broker.coordinator.Versioned;
import io.moldau.broker.coordinator.group.GroupFixture;
import io.moldau.broker.coordinator.group.Reply;
import io.moldau.broker.coordinator.group.common.GroupCaller;
import io.moldau.broker.coordinator.group.record.PartitionId;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ConsumerProtocolAssignment;
import io.moldau.protocol.message.ConsumerProtocolSubscription;
import io.moldau.protocol.message.HeartbeatRequest;
import io.moldau.protocol.message.HeartbeatResponse;
import io.moldau.protocol.message.JoinGroupRequest;
import io.moldau.protocol.message.JoinGroupResponse;
import io.moldau.protocol.message.LeaveGroupRequest;
import io.moldau.protocol.message.SyncGroupRequest;
import io.moldau.protocol.message.SyncGroupResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.NullUnmarked;

/** A classic consumer of the topic orders, which assigns round robin when it leads. Each step is one request. */
@NullUnmarked
final class TestClassic {
    static final int CLASSIC_SESSION_MS = 10_000;

    private enum Step {
        JOIN,
        SYNC,
        HEARTBEAT
    }

    private final GroupFixture fixture;
    private final boolean cooperative;
    String instanceId;
    String assignor = "robin";
    byte[] userData;
    boolean lacksSubscription;
    String id = "";
    int generation = -1;
    final SortedSet<PartitionId> owned = new TreeSet<>();

    /** How often it has received an assignment or dropped all partitions. */
    int resets;

    ErrorCode lastError = ErrorCode.NONE;

    private Step next = Step.JOIN;
    private List<JoinGroupResponse.JoinGroupResponseMember> led = List.of();

    /** The partitions of the topic when it was made the leader; 0 if it does not lead. */
    private int watched;

    private BooleanSupplier answered;
    private Runnable take;

    TestClassic(GroupFixture fixture, boolean cooperative) {
        this.fixture = fixture;
        this.cooperative = cooperative;
    }

    boolean isSettled() {
        return take == null && next == Step.HEARTBEAT && lastError == ErrorCode.NONE;
    }

    /** Sends the next request unless one is parked, and takes the response if it is there. */
    TestClassic step() {
        if (take == null) {
            send();
        }
        receive();
        return this;
    }

    /** Sends a heartbeat, and joins again until it is settled or its request is parked. */
    TestClassic follow() {
        int steps = 0;
        do {
            step();
        } while (take == null && !isSettled() && ++steps < 20);
        return this;
    }

    boolean isWaiting() {
        return take != null;
    }

    void receive() {
        if (take != null && answered.getAsBoolean()) {
            Runnable taking = take;
            take = null;
            taking.run();
        }
    }

    void loseResponse() {
        take = null;
        next = next == Step.SYNC ? Step.JOIN : next;
    }

    void send() {
        GroupCaller caller = new GroupCaller("old", "/127.0.0.1", next == Step.JOIN ? 9 : 5);
        switch (next) {
            case JOIN -> {
                if (!cooperative) {
                    drop();
                }
                call(reply -> fixture.shard.classic().join(join(), caller, reply), this::onJoined);
            }
            case SYNC -> call(reply -> fixture.shard.classic().sync(sync(), caller, reply), this::onSynced);
            case HEARTBEAT ->
                this.<HeartbeatResponse>call(
                        reply -> fixture.shard
                                .classic()
                                .heartbeat(
                                        HeartbeatRequest.builder()
                                                .groupId(GROUP)
                                                .memberId(id)
                                                .groupInstanceId(instanceId)
                                                .generationId(generation)
                                                .build(),
                                        reply),
                        response -> succeeded(response.errorCode()));
        }
    }

    private <R> void call(Consumer<Reply<R>> request, Consumer<R> onResponse) {
        Reply<R> reply = new Reply<>();
        answered = reply::isReceived;
        take = () -> onResponse.accept(reply.get());
        fixture.loop.call(() -> request.accept(reply));
    }

    private JoinGroupRequest join() {
        ConsumerProtocolSubscription subscription = ConsumerProtocolSubscription.builder()
                .topics(List.of("orders"))
                .ownedPartitions(ConsumerGroupViews.byName(
                        owned,
                        fixture.cluster.image(),
                        (topic, numbers) -> new ConsumerProtocolSubscription.TopicPartitions(topic.name(), numbers)))
                .build();
        return JoinGroupRequest.builder()
                .groupId(GROUP)
                .memberId(id)
                .groupInstanceId(instanceId)
                .sessionTimeoutMs(CLASSIC_SESSION_MS)
                .rebalanceTimeoutMs(20_000)
                .protocolType("consumer")
                .protocols(List.of(new JoinGroupRequest.JoinGroupRequestProtocol(
                        assignor, lacksSubscription ? new byte[0] : Versioned.write(subscription, 1))))
                .build();
    }

    private void onJoined(JoinGroupResponse response) {
        if (response.errorCode() == ErrorCode.MEMBER_ID_REQUIRED.code()) {
            id = response.memberId();
        } else if (succeeded(response.errorCode())) {
            id = response.memberId();
            generation = response.generationId();
            led = response.skipAssignment() ? List.of() : response.members();
            watched = response.leader().equals(id) && !response.members().isEmpty() ? partitions() : 0;
            next = Step.SYNC;
        }
    }

    /** A cooperative leader holds back what another member still has. */
    private SyncGroupRequest sync() {
        MetadataImage image = fixture.cluster.image();
        TopicMetadata topic = image.topic("orders");
        List<SyncGroupRequest.SyncGroupRequestAssignment> assignments = new ArrayList<>();
        for (var member : led) {
            List<Integer> numbers = new ArrayList<>();
            for (int number = assignments.size(); number < topic.partitions().size(); number += led.size()) {
                PartitionId partition = new PartitionId(topic.id(), number);
                if (led.stream()
                        .noneMatch(other -> !other.equals(member)
                                && ClassicBytes.owned(ClassicBytes.subscription(other.metadata()), image)
                                        .contains(partition))) {
                    numbers.add(number);
                }
            }
            var assignment = new ConsumerProtocolAssignment(
                    List.of(new ConsumerProtocolAssignment.TopicPartitions("orders", numbers)), userData);
            assignments.add(
                    new SyncGroupRequest.SyncGroupRequestAssignment(member.memberId(), Versioned.write(assignment, 1)));
        }
        return SyncGroupRequest.builder()
                .groupId(GROUP)
                .memberId(id)
                .groupInstanceId(instanceId)
                .generationId(generation)
                .protocolType("consumer")
                .protocolName(assignor)
                .assignments(assignments)
                .build();
    }

    private void onSynced(SyncGroupResponse response) {
        if (succeeded(response.errorCode())) {
            Set<PartitionId> assigned =
                    ClassicBytes.assigned(ClassicBytes.assignment(response.assignment()), fixture.cluster.image());
            next = assigned.containsAll(owned) ? Step.HEARTBEAT : Step.JOIN;
            drop();
            owned.addAll(assigned);
        }
    }

    private boolean succeeded(short code) {
        lastError = ErrorCode.of(code);
        switch (lastError) {
            case NONE -> {
                return true;
            }
            case UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID -> restart();
            case ILLEGAL_GENERATION -> drop();
            default -> {}
        }
        next = Step.JOIN;
        return false;
    }

    private void drop() {
        owned.clear();
        resets++;
    }

    /** Becomes a new process. */
    void restart() {
        drop();
        id = "";
        take = null;
        next = Step.JOIN;
    }

    /** Like Kafka's clients, only the leader asks for a rebalance when the topic has grown. */
    void refreshMetadata() {
        if (watched > 0 && watched != partitions()) {
            rejoin();
        }
    }

    private int partitions() {
        return fixture.cluster.image().topic("orders").partitions().size();
    }

    void rejoin() {
        next = take == null ? Step.JOIN : next;
    }

    void leave() {
        LeaveGroupRequest request = LeaveGroupRequest.builder()
                .groupId(GROUP)
                .members(List.of(LeaveGroupRequest.MemberIdentity.builder()
                        .memberId(id)
                        .groupInstanceId(instanceId)
                        .build()))
                .build();
        restart();
        fixture.loop.call(
                () -> fixture.shard.classic().leave(request, new GroupCaller("old", "/127.0.0.1", 5), response -> {}));
    }
}
