package io.moldau.consumer.group;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ConsumerGroupHeartbeatRequest;
import io.moldau.protocol.message.ConsumerGroupHeartbeatResponse;
import io.moldau.protocol.message.ConsumerGroupHeartbeatResponse.Assignment;
import io.moldau.protocol.message.ConsumerGroupHeartbeatResponse.TopicPartitions;
import io.moldau.protocol.transport.client.FakeBroker;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Answers the heartbeats of one member of the consumer protocol as a test says. For the loop of the brokers. */
public final class FakeHeartbeats {

    /** The requests so far. */
    public final List<ConsumerGroupHeartbeatRequest> requests = new ArrayList<>();

    /** The errors of the next responses. */
    public final Deque<ErrorCode> refusals = new ArrayDeque<>();

    /** The interval in the responses. */
    public int intervalMs = 1_000;

    /** Whether requests get no response. */
    public boolean silent;

    int epoch = 4;
    private Assignment assignment = new Assignment(List.of());
    private boolean changed;

    /** Answers on these brokers. */
    public FakeHeartbeats(Collection<FakeBroker> brokers) {
        brokers.forEach(broker -> broker.on(
                ApiKey.CONSUMER_GROUP_HEARTBEAT, (request, header) -> answer((ConsumerGroupHeartbeatRequest) request)));
    }

    /** Assigns these partitions in place of the earlier ones, in a new epoch. */
    public void assign(Uuid topic, Integer... partitions) {
        assignment = new Assignment(List.of(new TopicPartitions(topic, List.of(partitions))));
        changed = true;
        epoch++;
    }

    /** The partitions that the member has reported last. */
    public List<Integer> owned() {
        List<Integer> owned = List.of();
        for (ConsumerGroupHeartbeatRequest request : requests) {
            var topics = request.topicPartitions();
            if (topics != null) {
                owned = topics.stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .toList();
            }
        }
        return owned;
    }

    private @Nullable ConsumerGroupHeartbeatResponse answer(ConsumerGroupHeartbeatRequest request) {
        requests.add(request);
        if (silent) {
            return null;
        }
        ErrorCode error = refusals.poll();
        if (error != null) {
            return ConsumerGroupHeartbeatResponse.builder()
                    .errorCode(error.code())
                    .build();
        }
        boolean withAssignment = changed || request.rebalanceTimeoutMs() != -1;
        changed = false;
        return ConsumerGroupHeartbeatResponse.builder()
                .memberId(request.memberId())
                .memberEpoch(request.memberEpoch() < 0 ? request.memberEpoch() : epoch)
                .heartbeatIntervalMs(intervalMs)
                .assignment(withAssignment ? assignment : null)
                .build();
    }
}
