package io.moldau.bench;

import io.moldau.config.HostPort;
import io.moldau.process.Limits;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ConsumerGroupHeartbeatRequest;
import io.moldau.protocol.message.ConsumerGroupHeartbeatResponse;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcChannel;
import io.moldau.protocol.transport.client.RpcFailure;
import io.moldau.protocol.wire.Uuid;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A member of the consumer protocol that fetches nothing, on a connection of its own. It sends what Kafka's Java client
 * sends, and when: only changed fields, an acknowledgement at once, and otherwise after the interval of the last
 * response, but no sooner than {@code retry.backoff.ms} after it. Any error ends the benchmark. Belongs to the loop.
 */
final class HeartbeatMember implements RpcCallback<ConsumerGroupHeartbeatResponse> {
    private static final int REBALANCE_TIMEOUT_MS = 300_000;
    private static final int MIN_BACKOFF_MS = 80;
    private static final int MAX_BACKOFF_MS = 120;

    /**
     * What the members of a group share.
     *
     * @param assignor null for the broker's default
     * @param heartbeats counts the responses
     */
    record Group(
            String id,
            Loop loop,
            List<String> topics,
            List<Uuid> topicIds,
            int partitionsEach,
            @Nullable String assignor,
            Owners owners,
            AtomicLong heartbeats,
            Random random) {}

    private final Group group;
    private final String id;
    private final RpcChannel channel;
    private int epoch;
    private Set<Integer> owned = Set.of();
    private int intervalMs;

    /** Replaces the broker's interval unless it is 0. */
    private int fixedIntervalMs;

    private long sentNs;
    private boolean isWaiting;
    private boolean isGone;
    private Loop.@Nullable Timer next;

    /** Connects and joins. */
    HeartbeatMember(Group group, Dialer dialer, HostPort coordinator) {
        this.group = group;
        this.id = new Uuid(group.random().nextLong(), group.random().nextLong()).toString();
        group.owners().add(id);
        this.channel = RpcChannel.open(dialer, coordinator, new RpcChannel.Listener() {
            @Override
            public void onReady() {
                send(request()
                        .rebalanceTimeoutMs(REBALANCE_TIMEOUT_MS)
                        .subscribedTopicNames(group.topics())
                        .serverAssignor(group.assignor())
                        .topicPartitions(List.of()));
            }

            @Override
            public void onEnd(@Nullable Throwable cause) {
                if (!isGone) {
                    throw new IllegalStateException("a member has lost its connection", cause);
                }
            }
        });
    }

    /** Of the last response. */
    int intervalMs() {
        return intervalMs;
    }

    /** When the last heartbeat was sent. */
    long sentNs() {
        return sentNs;
    }

    /** Whether it has the response to a heartbeat that it sent after this moment. */
    boolean wasAnswered(long sinceNs) {
        return !isWaiting && sentNs > sinceNs;
    }

    /** Sends at a fixed interval, or with 0 at the broker's again; either way from a random moment in it. */
    void pace(int millis) {
        fixedIntervalMs = millis;
        if (!isWaiting) {
            sendIn(group.random().nextInt(millis == 0 ? intervalMs : millis));
        }
    }

    void leave() {
        end(true);
        send(request().memberEpoch(-1));
    }

    void crash() {
        hang();
        disconnect();
    }

    void hang() {
        end(false);
    }

    void disconnect() {
        channel.close();
    }

    private void end(boolean releases) {
        isGone = true;
        cancel();
        group.owners().remove(id, owned, releases);
    }

    private ConsumerGroupHeartbeatRequest.Builder request() {
        return ConsumerGroupHeartbeatRequest.builder()
                .groupId(group.id())
                .memberId(id)
                .memberEpoch(epoch);
    }

    private void send(ConsumerGroupHeartbeatRequest.Builder request) {
        sentNs = System.nanoTime();
        isWaiting = true;
        channel.send(Call.of(request.build(), ConsumerGroupHeartbeatResponse.class, Limits.HANG_MS, this));
    }

    @Override
    public void onResponse(ConsumerGroupHeartbeatResponse response, int version) {
        group.heartbeats().incrementAndGet();
        isWaiting = false;
        if (isGone) {
            if (response.memberEpoch() < 0) {
                channel.close();
            }
            return;
        }
        if (response.errorCode() != 0) {
            throw new IllegalStateException(ErrorCode.of(response.errorCode()) + ": " + response.errorMessage());
        }
        epoch = response.memberEpoch();
        // The client restarts its timer with each request, and when the interval changes.
        long elapsedMs = response.heartbeatIntervalMs() == intervalMs ? (System.nanoTime() - sentNs) / 1_000_000 : 0;
        intervalMs = response.heartbeatIntervalMs();
        var assignment = response.assignment();
        Set<Integer> assigned = assignment == null ? owned : numbers(assignment);
        if (assignment != null && !assigned.equals(owned)) {
            group.owners().change(id, owned, assigned);
            owned = assigned;
            send(request()
                    .topicPartitions(assignment.topicPartitions().stream()
                            .map(topic -> new ConsumerGroupHeartbeatRequest.TopicPartitions(
                                    topic.topicId(), topic.partitions()))
                            .toList()));
        } else if (fixedIntervalMs > 0) {
            sendIn(Math.max(0, fixedIntervalMs - elapsedMs));
        } else {
            sendIn(Math.max(group.random().nextInt(MIN_BACKOFF_MS, MAX_BACKOFF_MS), intervalMs - elapsedMs));
        }
    }

    private Set<Integer> numbers(ConsumerGroupHeartbeatResponse.Assignment assignment) {
        Set<Integer> numbers = new HashSet<>();
        for (var topic : assignment.topicPartitions()) {
            int first = group.topicIds().indexOf(topic.topicId()) * group.partitionsEach();
            topic.partitions().forEach(partition -> numbers.add(first + partition));
        }
        return numbers;
    }

    private void sendIn(long delayMs) {
        cancel();
        next = group.loop().schedule(delayMs, () -> send(request()));
    }

    private void cancel() {
        if (next != null) {
            next.cancel();
        }
    }

    @Override
    public void onFailure(RpcFailure failure) {
        if (!isGone) {
            throw new IllegalStateException("a heartbeat has failed: " + failure);
        }
    }
}
