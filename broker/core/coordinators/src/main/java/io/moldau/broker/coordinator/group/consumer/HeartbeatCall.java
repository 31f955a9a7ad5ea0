package io.moldau.broker.coordinator.group.consumer;

import io.moldau.broker.coordinator.group.record.MemberAssignment;
import io.moldau.broker.coordinator.group.record.PartitionId;
import io.moldau.config.ConsumerProtocolConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.message.ConsumerGroupHeartbeatRequest;
import io.moldau.protocol.message.ConsumerGroupHeartbeatResponse;
import io.moldau.protocol.message.ConsumerGroupMemberMetadataValue;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A ConsumerGroupHeartbeat request. Members leave out what has not changed since their last one. */
public record HeartbeatCall(ConsumerGroupHeartbeatRequest request, MemberClient client) {
    private static final int JOINS = 0;
    private static final int LEAVES = -1;
    private static final int UNCHANGED_TIMEOUT = -1;

    /** From this version on, members choose their ids (KIP-1082). */
    private static final int OWN_ID_SINCE = 1;

    /** An id must fit into the key of a record. */
    private static final int MAX_ID_LENGTH = 8_192;

    /**
     * Checks what needs no group. Any thread.
     *
     * @throws ApiException INVALID_REQUEST or UNSUPPORTED_ASSIGNOR
     */
    public void check(ConsumerProtocolConfig settings) {
        int epoch = request.memberEpoch();
        boolean needsId = client.caller().apiVersion() >= OWN_ID_SINCE || epoch > JOINS || epoch == LEAVES;
        checkName("the member id", needsId || !request.memberId().isEmpty() ? request.memberId() : null);
        checkName("the group id", request.groupId());
        checkName("the instance id", request.instanceId());
        checkName("the rack", request.rackId());
        List<?> owned = request.topicPartitions();
        if (joins() && request.rebalanceTimeoutMs() == UNCHANGED_TIMEOUT) {
            throw invalid("a member that joins must name its rebalance timeout");
        } else if (joins() && (owned == null || !owned.isEmpty())) {
            throw invalid("a member that joins must send an empty list of partitions");
        } else if (joins() && !namesSubscription()) {
            throw invalid("a member that joins must send topics or a pattern");
        } else if (epoch == MemberAssignment.LEFT && request.instanceId() == null) {
            throw invalid("only a member with an instance id can leave with the epoch -2");
        } else if (epoch < MemberAssignment.LEFT) {
            throw invalid("the member epoch " + epoch + " is below -2");
        }
        String assignor = request.serverAssignor();
        if (assignor != null && !settings.assignors().contains(assignor)) {
            throw new ApiException(
                    ErrorCode.UNSUPPORTED_ASSIGNOR,
                    "the assignor " + LogSafe.safe(assignor) + " is not one of "
                            + String.join(", ", settings.assignors()));
        }
    }

    private static void checkName(String what, @Nullable String name) {
        if (name != null && name.isBlank()) {
            throw invalid(what + " is empty");
        } else if (name != null && name.length() > MAX_ID_LENGTH) {
            throw invalid(what + " has more than " + MAX_ID_LENGTH + " characters");
        }
    }

    private static ApiException invalid(String problem) {
        return new ApiException(ErrorCode.INVALID_REQUEST, problem);
    }

    boolean joins() {
        return request.memberEpoch() == JOINS;
    }

    boolean leaves() {
        return request.memberEpoch() < JOINS;
    }

    private boolean namesSubscription() {
        return request.subscribedTopicNames() != null || request.subscribedTopicRegex() != null;
    }

    /** Whether it leaves nothing out, as after an error: the member may then have missed an assignment. */
    boolean isFull() {
        return request.rebalanceTimeoutMs() != UNCHANGED_TIMEOUT
                && namesSubscription()
                && request.topicPartitions() != null;
    }

    /** The partitions that the member has; null if it does not say. */
    @Nullable
    Set<PartitionId> owned() {
        List<ConsumerGroupHeartbeatRequest.TopicPartitions> topics = request.topicPartitions();
        return topics == null
                ? null
                : PartitionId.of(
                        topics,
                        ConsumerGroupHeartbeatRequest.TopicPartitions::topicId,
                        ConsumerGroupHeartbeatRequest.TopicPartitions::partitions);
    }

    /** The member after this request; {@code before} is null for a new one. */
    ConsumerGroupMemberMetadataValue member(@Nullable ConsumerGroupMemberMetadataValue before) {
        ConsumerGroupMemberMetadataValue known = before != null
                ? before
                : new ConsumerGroupMemberMetadataValue(
                        null, null, "", "", List.of(), "", UNCHANGED_TIMEOUT, null, null);
        List<String> topics = request.subscribedTopicNames();
        return new ConsumerGroupMemberMetadataValue(
                orElse(request.instanceId(), known.instanceId()),
                orElse(request.rackId(), known.rackId()),
                client.caller().clientId(),
                client.caller().clientHost(),
                topics == null
                        ? known.subscribedTopicNames()
                        : topics.stream().distinct().sorted().toList(),
                orElse(request.subscribedTopicRegex(), known.subscribedTopicRegex()),
                request.rebalanceTimeoutMs() == UNCHANGED_TIMEOUT
                        ? known.rebalanceTimeoutMs()
                        : request.rebalanceTimeoutMs(),
                orElse(request.serverAssignor(), known.serverAssignor()),
                null);
    }

    private static @Nullable String orElse(@Nullable String sent, @Nullable String known) {
        return sent != null ? sent : known;
    }

    /** The response to a request that has failed. */
    public static ConsumerGroupHeartbeatResponse refusal(ErrorCode error, @Nullable String message) {
        return ConsumerGroupHeartbeatResponse.builder()
                .errorCode(error.code())
                .errorMessage(message)
                .build();
    }
}
