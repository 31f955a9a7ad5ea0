package io.moldau.compat.script;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ConsumerAssignment;
import io.moldau.protocol.message.HeartbeatRequest;
import io.moldau.protocol.message.HeartbeatResponse;
import io.moldau.protocol.message.JoinGroupRequest;
import io.moldau.protocol.message.JoinGroupResponse;
import io.moldau.protocol.message.LeaveGroupRequest;
import io.moldau.protocol.message.LeaveGroupResponse;
import io.moldau.protocol.message.SyncGroupRequest;
import io.moldau.protocol.message.SyncGroupResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** JoinGroup, SyncGroup, Heartbeat and LeaveGroup, with the subscriptions and assignments of Kafka's consumer. */
final class ClassicRequests {
    private static final int TIMEOUT_MS = 600_000;

    private final Play play;

    /** The version of each member's last JoinGroup. */
    private final Map<String, Integer> versions = new HashMap<>();

    ClassicRequests(Play play) {
        this.play = play;
    }

    /**
     * Asks again with the id that the broker requires. With {@code wait=no}, the step {@code joined} has the response.
     * The member reports no partitions, as an eager one does, unless {@code owned} names some.
     */
    String join(Member member, Step step) throws IOException {
        int version = step.number("v", 9);
        boolean isNew = versions.put(member.name, version) == null;
        String id = isNew && !step.has("id") ? "" : play.memberId(member, step);
        member.instanceId = step.nullable("instance", member.instanceId);
        Set<TopicPartition> owned = member.partitions(step.text("owned", ""));
        member.report(owned);
        byte[] subscription = step.has("garbage") ? new byte[] {0, 1, 9} : subscription(member, step, owned);
        var request = JoinGroupRequest.builder()
                .groupId(play.group(step))
                .memberId(id)
                .groupInstanceId(member.instanceId)
                .sessionTimeoutMs(step.number("session", TIMEOUT_MS))
                .rebalanceTimeoutMs(step.number("rebalance", TIMEOUT_MS))
                .protocolType(step.text("type", "consumer"))
                .protocols(step.list("protocols", "range").stream()
                        .map(name -> new JoinGroupRequest.JoinGroupRequestProtocol(name, subscription))
                        .toList());
        String first = "";
        if (id.isEmpty() && member.instanceId == null && version >= 4) {
            var response = member.wire.call(request.build(), version, JoinGroupResponse::read);
            if (response.errorCode() != ErrorCode.MEMBER_ID_REQUIRED.code()) {
                return accept(member, response);
            }
            play.identify(member, response.memberId());
            request.memberId(member.id);
            first = "MEMBER_ID_REQUIRED, ";
        }
        member.wire.send(request.build(), version);
        return first + (step.has("wait") ? "sent" : joined(member));
    }

    String joined(Member member) throws IOException {
        int version = Objects.requireNonNull(versions.get(member.name));
        return accept(member, member.wire.receive(ApiKey.JOIN_GROUP, version, JoinGroupResponse::read));
    }

    private String accept(Member member, JoinGroupResponse response) {
        if (response.errorCode() != 0) {
            return Answers.error(response.errorCode());
        }
        play.identify(member, response.memberId());
        member.advanceTo(response.generationId());
        return "%s generation=%d %s/%s leader=%s members=%d%s"
                .formatted(
                        response.memberId(),
                        response.generationId(),
                        response.protocolType(),
                        response.protocolName(),
                        response.leader(),
                        response.members().size(),
                        response.skipAssignment() ? " skip" : "");
    }

    /** A leader's options {@code MEMBER=partitions} are the assignments. */
    String sync(Member member, Step step) throws IOException {
        List<SyncGroupRequest.SyncGroupRequestAssignment> assignments = new ArrayList<>();
        for (String name : new TreeSet<>(versions.keySet())) {
            if (step.has(name)) {
                Member other = play.member(name);
                assignments.add(new SyncGroupRequest.SyncGroupRequestAssignment(
                        other.id, assignment(other.partitions(step.text(name, "")), step)));
            }
        }
        var request = SyncGroupRequest.builder()
                .groupId(play.group(step))
                .generationId(member.epochOf(step, member.epoch))
                .memberId(play.memberId(member, step))
                .groupInstanceId(step.nullable("instance", member.instanceId))
                .protocolType(step.nullable("type", "consumer"))
                .protocolName(step.nullable("protocol", "range"))
                .assignments(assignments)
                .build();
        var response = member.wire.call(request, step.number("v", 5), SyncGroupResponse::read);
        return response.errorCode() != 0
                ? Answers.error(response.errorCode())
                : response.protocolType() + "/" + response.protocolName() + " "
                        + play.assign(member, new TreeSet<>(ConsumerAssignment.read(response.assignment())));
    }

    String heartbeat(Member member, Step step) throws IOException {
        var request = new HeartbeatRequest(
                play.group(step),
                member.epochOf(step, member.epoch),
                play.memberId(member, step),
                step.nullable("instance", member.instanceId));
        return Answers.errors(member.wire.call(request, 4, HeartbeatResponse::read));
    }

    String leave(Member member, Step step) throws IOException {
        int version = step.number("v", 5);
        String id = play.memberId(member, step);
        var identity = new LeaveGroupRequest.MemberIdentity(id, step.nullable("instance", member.instanceId), null);
        var request = version < 3
                ? new LeaveGroupRequest(play.group(step), id, List.of())
                : new LeaveGroupRequest(play.group(step), "", List.of(identity));
        var response = member.wire.call(request, version, LeaveGroupResponse::read);
        if (Answers.errors(response).equals("NONE")) {
            member.dropAll();
        }
        return Answers.error(response.errorCode())
                + response.members().stream()
                        .map(left -> "; " + left.memberId() + Answers.field("instance", left.groupInstanceId()) + " "
                                + Answers.error(left.errorCode()))
                        .collect(Collectors.joining());
    }

    private static byte[] subscription(Member member, Step step, Set<TopicPartition> owned) {
        var subscription = new ConsumerPartitionAssignor.Subscription(
                step.list("topics", "six"),
                userData(step),
                kafkas(owned),
                member.epoch == 0 ? -1 : member.epoch,
                Optional.ofNullable(step.nullable("rack", null)));
        return Utils.toArray(ConsumerProtocol.serializeSubscription(subscription, (short) step.number("format", 3)));
    }

    private static byte[] assignment(Set<TopicPartition> partitions, Step step) {
        return Utils.toArray(ConsumerProtocol.serializeAssignment(
                new ConsumerPartitionAssignor.Assignment(kafkas(partitions), userData(step))));
    }

    private static @Nullable ByteBuffer userData(Step step) {
        return step.has("data") ? StandardCharsets.UTF_8.encode(step.text("data", "")) : null;
    }

    private static List<org.apache.kafka.common.TopicPartition> kafkas(Set<TopicPartition> partitions) {
        return partitions.stream()
                .map(each -> new org.apache.kafka.common.TopicPartition(each.topic(), each.partition()))
                .toList();
    }
}
