package io.moldau.consumer.share;

import io.moldau.config.ShareConsumerConfig;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ShareGroupHeartbeatRequest;
import io.moldau.protocol.message.ShareGroupHeartbeatResponse;
import io.moldau.protocol.message.ShareGroupHeartbeatResponse.TopicPartitions;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.Backoff;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.CoordinatorClient;
import io.moldau.protocol.transport.client.CoordinatorClient.Reply;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member of a share group: one heartbeat at a time. Its assignment only says where to fetch, and the leaders' locks
 * keep the members apart, so it fetches on while it has no coordinator. On the loop only.
 */
final class ShareMembership {
    private static final Logger LOG = LoggerFactory.getLogger(ShareMembership.class);
    private static final int JOINING = 0;
    private static final int LEAVING = -1;
    private static final int VERSION = 1;

    /** A coordinator that hangs must leave time to find its successor within the usual session of 45 s. */
    private static final int MAX_TIMEOUT_MS = 15_000;

    private final ShareConsumerConfig config;
    private final Loop loop;
    private final Clock clock;
    private final CoordinatorClient coordinator;
    private final Backoff backoff;
    private final String memberId;
    private final Runnable onAssigned;
    private final Consumer<String> onRefused;
    private List<String> topics = List.of();
    private List<TopicPartitions> assignment = List.of();
    private boolean active;
    private int epoch = JOINING;

    /** Counts joins and leaves; a response to a request from before the last one is dropped. */
    private int step;

    private int failures;
    private long polledMs;

    /** The topics that the coordinator surely has. */
    private List<String> confirmed = List.of();

    /** Null while a heartbeat is in flight. */
    private Loop.@Nullable Timer next;

    ShareMembership(
            ShareConsumerConfig config,
            ClusterClient client,
            Clock clock,
            Backoff backoff,
            String memberId,
            Runnable onAssigned,
            Consumer<String> onRefused) {
        this.config = config;
        this.loop = client.loop();
        this.clock = clock;
        this.backoff = backoff;
        this.memberId = memberId;
        this.onAssigned = onAssigned;
        this.onRefused = onRefused;
        this.coordinator = new CoordinatorClient(
                CoordinatorClient.Kind.GROUP, config.groupId(), client, backoff, requestTimeoutMs());
    }

    private int requestTimeoutMs() {
        return config.consumer().client().requestTimeoutMs();
    }

    List<String> topics() {
        return topics;
    }

    List<TopicPartitions> assignment() {
        return assignment;
    }

    /** Takes effect at once for a member, and otherwise with the next poll. */
    void subscribe(List<String> names) {
        topics = names;
        if (next != null) {
            send();
        }
    }

    void onPoll() {
        polledMs = clock.monotonicMs();
        if (!active && !topics.isEmpty()) {
            active = true;
            step++;
            send();
        }
    }

    private void send() {
        cancelNext();
        if (clock.monotonicMs() - polledMs > config.maxPollIntervalMs()) {
            // Its partitions may have no other member.
            LOG.warn("group {}: leaves until the next poll, as max.poll.interval.ms has passed", config.groupId());
            leave(() -> {});
            return;
        }
        int sentAt = step;
        List<String> sent = topics;
        boolean complete = epoch == JOINING || !sent.equals(confirmed);
        confirmed = List.of();
        heartbeat(epoch, complete ? sent : null, (response, error) -> {
            if (step != sentAt) {
                return;
            }
            if (response != null && error == ErrorCode.NONE) {
                confirmed = sent;
                onHeartbeat(response);
            } else {
                onError(error, response == null ? null : response.errorMessage());
            }
        });
    }

    private void onHeartbeat(ShareGroupHeartbeatResponse response) {
        epoch = response.memberEpoch();
        failures = 0;
        next = loop.schedule(topics.equals(confirmed) ? Math.max(1, response.heartbeatIntervalMs()) : 1, this::send);
        if (response.assignment() != null) {
            assignment = response.assignment().topicPartitions();
            onAssigned.run();
        }
    }

    private void onError(ErrorCode error, @Nullable String detail) {
        // A lost response may have had an assignment, which only a join is sure to get again.
        epoch = JOINING;
        next = loop.schedule(Math.max(1, backoff.delayMs(++failures)), this::send);
        if (error == ErrorCode.UNSUPPORTED_VERSION) {
            onRefused.accept(ShareFetcher.NOT_OFFERED);
        } else if (!error.isRetriable()
                && error != ErrorCode.FENCED_MEMBER_EPOCH
                && error != ErrorCode.UNKNOWN_MEMBER_ID) {
            onRefused.accept("cannot be in share group " + config.groupId() + ": "
                    + Objects.requireNonNullElse(detail, error.message()));
        }
    }

    /** Tries once: the coordinator removes a silent member anyway. */
    void leave(Runnable done) {
        boolean listed = active && coordinator.isKnown();
        cancelNext();
        active = false;
        step++;
        epoch = JOINING;
        assignment = List.of();
        if (listed) {
            heartbeat(LEAVING, null, (response, error) -> done.run());
        } else {
            done.run();
        }
    }

    private void cancelNext() {
        if (next != null) {
            next.cancel();
            next = null;
        }
    }

    private void heartbeat(
            int memberEpoch,
            @Nullable List<String> names,
            BiConsumer<@Nullable ShareGroupHeartbeatResponse, ErrorCode> done) {
        String rack = config.consumer().rack();
        ShareGroupHeartbeatRequest request = new ShareGroupHeartbeatRequest(
                config.groupId(), memberId, memberEpoch, names == null || rack.isEmpty() ? null : rack, names);
        coordinator.send(new CoordinatorClient.Request<>(
                ApiKey.SHARE_GROUP_HEARTBEAT,
                VERSION,
                version -> request,
                ShareGroupHeartbeatResponse.class,
                Math.min(MAX_TIMEOUT_MS, requestTimeoutMs()),
                new Reply<>() {
                    @Override
                    public void onResponse(ShareGroupHeartbeatResponse response, int version) {
                        ErrorCode error = ErrorCode.of(response.errorCode());
                        coordinator.onError(error);
                        done.accept(response, error);
                    }

                    @Override
                    public void onFailure(ErrorCode error) {
                        done.accept(null, error);
                    }
                }));
    }

    void close() {
        cancelNext();
        step++;
        coordinator.close();
    }
}
