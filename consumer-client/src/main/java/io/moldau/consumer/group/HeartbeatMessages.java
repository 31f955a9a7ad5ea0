package io.moldau.consumer.group;

import io.moldau.config.ConsumerGroupConfig;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.ConsumerGroupHeartbeatRequest;
import io.moldau.protocol.message.ConsumerGroupHeartbeatRequest.TopicPartitions;
import io.moldau.protocol.message.ConsumerGroupHeartbeatResponse;
import io.moldau.protocol.transport.client.CoordinatorClient;
import io.moldau.protocol.transport.client.CoordinatorClient.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the requests of a member of the consumer protocol. Each has only what the coordinator has not been sent. */
final class HeartbeatMessages {

    /**
     * A subscription as the coordinator gets it.
     *
     * @param regex empty for none
     */
    record Topics(List<String> names, String regex) {
        static final Topics NONE = new Topics(List.of(), "");
    }

    private static final int LEAVE = -1;

    /** The coordinator keeps the partitions for the next member with this instance id. */
    private static final int LEAVE_FOR_A_WHILE = -2;

    /** The first version with patterns, and in which the member chooses its id. */
    private static final int MIN_VERSION = 1;

    /** A coordinator may hold a heartbeat for up to a second. */
    private static final int MIN_TIMEOUT_MS = 2_000;

    private final ConsumerGroupConfig config;
    private final @Nullable String rack;
    private final int timeoutMs;

    /** Both null if the coordinator may know nothing of this member. */
    private @Nullable Topics sentTopics;

    private @Nullable List<TopicPartitions> sentHeld;

    HeartbeatMessages(ConsumerGroupConfig config, String rack, int requestTimeoutMs) {
        this.config = config;
        this.rack = rack.isEmpty() ? null : rack;
        // A coordinator that hangs must leave time to find its successor within the session.
        this.timeoutMs = Math.max(MIN_TIMEOUT_MS, Math.min(requestTimeoutMs, config.sessionTimeoutMs() / 3));
    }

    /** Makes the next heartbeat complete, to which the coordinator responds with the whole assignment. */
    void startOver() {
        sentTopics = null;
        sentHeld = null;
    }

    /** Whether the coordinator has not been sent these. */
    boolean isNews(Topics topics, List<TopicPartitions> held) {
        return !topics.equals(sentTopics) || !held.equals(sentHeld);
    }

    CoordinatorClient.Request<ConsumerGroupHeartbeatResponse> heartbeat(
            String memberId,
            int epoch,
            Topics topics,
            List<TopicPartitions> held,
            Reply<ConsumerGroupHeartbeatResponse> reply) {
        ConsumerGroupHeartbeatRequest.Builder request = from(memberId, epoch);
        if (sentTopics == null) {
            request.rackId(rack).rebalanceTimeoutMs(rebalanceTimeoutMs()).serverAssignor(config.remoteAssignor());
        }
        if (!topics.equals(sentTopics)) {
            request.subscribedTopicNames(topics.names()).subscribedTopicRegex(topics.regex());
        }
        if (isNews(topics, held)) {
            request.topicPartitions(held);
        }
        sentTopics = topics;
        sentHeld = held;
        return call(request.build(), reply);
    }

    /** With auto-commit a revocation may take two polls: one sends the commit, the next has its result. */
    private int rebalanceTimeoutMs() {
        return (int) Math.min(Integer.MAX_VALUE, (config.autoCommit() ? 2L : 1L) * config.maxPollIntervalMs());
    }

    CoordinatorClient.Request<ConsumerGroupHeartbeatResponse> leave(
            String memberId, Reply<ConsumerGroupHeartbeatResponse> reply) {
        return call(
                from(memberId, config.instanceId() == null ? LEAVE : LEAVE_FOR_A_WHILE)
                        .build(),
                reply);
    }

    private ConsumerGroupHeartbeatRequest.Builder from(String memberId, int epoch) {
        return ConsumerGroupHeartbeatRequest.builder()
                .groupId(config.groupId())
                .memberId(memberId)
                .memberEpoch(epoch)
                .instanceId(config.instanceId());
    }

    private CoordinatorClient.Request<ConsumerGroupHeartbeatResponse> call(
            ConsumerGroupHeartbeatRequest request, Reply<ConsumerGroupHeartbeatResponse> reply) {
        return new CoordinatorClient.Request<>(
                ApiKey.CONSUMER_GROUP_HEARTBEAT,
                MIN_VERSION,
                version -> request,
                ConsumerGroupHeartbeatResponse.class,
                timeoutMs,
                reply);
    }
}
