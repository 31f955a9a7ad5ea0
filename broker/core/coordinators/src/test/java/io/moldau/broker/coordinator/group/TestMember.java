package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.common.GroupCaller;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ConsumerProtocolSubscription;
import io.moldau.protocol.message.HeartbeatRequest;
import io.moldau.protocol.message.HeartbeatResponse;
import io.moldau.protocol.message.JoinGroupRequest;
import io.moldau.protocol.message.JoinGroupRequest.JoinGroupRequestProtocol;
import io.moldau.protocol.message.JoinGroupResponse;
import io.moldau.protocol.message.LeaveGroupRequest;
import io.moldau.protocol.message.LeaveGroupRequest.MemberIdentity;
import io.moldau.protocol.message.LeaveGroupResponse;
import io.moldau.protocol.message.OffsetCommitRequest;
import io.moldau.protocol.message.SyncGroupRequest;
import io.moldau.protocol.message.SyncGroupRequest.SyncGroupRequestAssignment;
import io.moldau.protocol.message.SyncGroupResponse;
import io.moldau.protocol.wire.WireWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A client of a group: sends requests, and keeps what it needs of the responses. */
public final class TestMember {

    public static final int SESSION_MS = 10_000;
    public static final int REBALANCE_MS = 60_000;

    private final GroupFixture fixture;
    private final String clientId;
    private final @Nullable String instanceId;

    public int joinVersion = 9;
    public int sessionTimeoutMs = SESSION_MS;
    public int rebalanceTimeoutMs = REBALANCE_MS;
    public String protocolType = "consumer";
    public List<String> protocols = List.of("range");
    public byte[] metadata = subscription("orders");

    public String id = "";
    public int generation = -1;
    public String leader = "";

    public TestMember(GroupFixture fixture, String clientId, @Nullable String instanceId) {
        this.fixture = fixture;
        this.clientId = clientId;
        this.instanceId = instanceId;
    }

    public static byte[] subscription(String... topics) {
        WireWriter out = new WireWriter(UnpooledByteBufAllocator.DEFAULT, 64);
        out.writeInt16((short) 0);
        ConsumerProtocolSubscription.builder().topics(List.of(topics)).build().write(out, 0);
        ByteBuf buffer = (ByteBuf) out.parts().get(0);
        byte[] bytes = new byte[buffer.readableBytes()];
        buffer.readBytes(bytes).release();
        return bytes;
    }

    /** Sends JoinGroup with the current id. */
    public Reply<JoinGroupResponse> send() {
        Reply<JoinGroupResponse> reply = new Reply<>();
        JoinGroupRequest request = JoinGroupRequest.builder()
                .groupId(GroupFixture.GROUP)
                .sessionTimeoutMs(sessionTimeoutMs)
                .rebalanceTimeoutMs(rebalanceTimeoutMs)
                .memberId(id)
                .groupInstanceId(instanceId)
                .protocolType(protocolType)
                .protocols(protocols.stream()
                        .map(name -> new JoinGroupRequestProtocol(name, metadata))
                        .toList())
                .build();
        GroupCaller caller = new GroupCaller(clientId, "/127.0.0.1", joinVersion);
        fixture.loop.call(() -> fixture.shard.classic().join(request, caller, reply));
        return reply;
    }

    /** Joins as a client does: if it receives an id, it joins again with this id. */
    public Reply<JoinGroupResponse> join() {
        Reply<JoinGroupResponse> reply = send();
        if (reply.isReceived() && error(reply) == ErrorCode.MEMBER_ID_REQUIRED) {
            id = reply.get().memberId();
            reply = send();
        }
        return reply;
    }

    public static ErrorCode error(Reply<JoinGroupResponse> reply) {
        return ErrorCode.of(reply.get().errorCode());
    }

    /** Takes id, generation and leader from a response. */
    public JoinGroupResponse enter(Reply<JoinGroupResponse> reply) {
        JoinGroupResponse response = reply.get();
        if (response.errorCode() != ErrorCode.NONE.code()) {
            throw new AssertionError("not joined: " + response);
        }
        id = response.memberId();
        generation = response.generationId();
        leader = response.leader();
        return response;
    }

    public boolean leads() {
        return id.equals(leader);
    }

    /** Sends SyncGroup, with an assignment for each of these members: see {@link #share}. */
    public Reply<SyncGroupResponse> sync(TestMember... assigned) {
        Reply<SyncGroupResponse> reply = new Reply<>();
        List<SyncGroupRequestAssignment> assignments = new ArrayList<>();
        for (TestMember member : assigned) {
            assignments.add(new SyncGroupRequestAssignment(member.id, member.share(generation)));
        }
        SyncGroupRequest request = SyncGroupRequest.builder()
                .groupId(GroupFixture.GROUP)
                .generationId(generation)
                .memberId(id)
                .groupInstanceId(instanceId)
                .protocolType(protocolType)
                .protocolName(protocols.get(0))
                .assignments(assignments)
                .build();
        GroupCaller caller = new GroupCaller(clientId, "/127.0.0.1", 5);
        fixture.loop.call(() -> fixture.shard.classic().sync(request, caller, reply));
        return reply;
    }

    public byte[] share(int ofGeneration) {
        return (clientId + instanceId + "@" + ofGeneration).getBytes(StandardCharsets.UTF_8);
    }

    public ErrorCode heartbeat() {
        Reply<HeartbeatResponse> reply = new Reply<>();
        HeartbeatRequest request = HeartbeatRequest.builder()
                .groupId(GroupFixture.GROUP)
                .generationId(generation)
                .memberId(id)
                .groupInstanceId(instanceId)
                .build();
        fixture.loop.call(() -> fixture.shard.classic().heartbeat(request, reply));
        return ErrorCode.of(reply.get().errorCode());
    }

    public ErrorCode leave() {
        Reply<LeaveGroupResponse> reply = new Reply<>();
        LeaveGroupRequest request = LeaveGroupRequest.builder()
                .groupId(GroupFixture.GROUP)
                .members(List.of(MemberIdentity.builder()
                        .memberId(id)
                        .groupInstanceId(instanceId)
                        .build()))
                .build();
        fixture.loop.call(
                () -> fixture.shard.classic().leave(request, new GroupCaller(clientId, "/127.0.0.1", 5), reply));
        return ErrorCode.of(reply.get().members().get(0).errorCode());
    }

    public ErrorCode commit(String topic, int partition, long offset) {
        return GroupFixture.onlyError(fixture.commit(commitRequest(topic, partition, offset)));
    }

    public OffsetCommitRequest commitRequest(String topic, int partition, long offset) {
        return OffsetCommitRequest.builder()
                .groupId(GroupFixture.GROUP)
                .generationIdOrMemberEpoch(generation)
                .memberId(id)
                .groupInstanceId(instanceId)
                .topics(List.of(GroupFixture.topic(topic, partition, offset, "")))
                .build();
    }
}
