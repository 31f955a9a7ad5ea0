package io.moldau.consumer.share;

import io.moldau.config.ShareConsumerConfig;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ShareFetchResponse.PartitionData;
import io.moldau.protocol.message.ShareGroupHeartbeatResponse.TopicPartitions;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.transport.client.Backoff;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.ClusterMetadata;
import io.moldau.protocol.wire.Uuid;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Fetches and acknowledges for a member of a share group. On the loop only.
 *
 * <p>It does not fetch ahead, because a fetch locks records that other members could handle: it asks the leaders when a
 * poll finds no record, and until one has some. So the user's thread never holds more than one response of each broker.
 */
public final class ShareFetcher {
    static final String NOT_OFFERED = "the cluster does not offer share groups: they need Kafka 4.2, or Moldau on every"
            + " broker and the feature share.version";

    private final ClusterClient client;
    private final Clock clock;
    private final Backoff backoff;
    private final Consumer<ShareEvent> events;
    private final ShareRequests requests;
    private final ShareMembership membership;
    private final Map<Integer, ShareSession> sessions = new TreeMap<>();

    /** The partitions that wait after an error. */
    private final Set<SharedPartition> resting = new HashSet<>();

    /** What waits for the end of all sessions. */
    private final List<Runnable> afterSessions = new ArrayList<>();

    /** The number of {@link ShareEvent.Acquired} so far. */
    private long acquired;

    private boolean wanted;

    /** Whether the user has been sent a refusal since the last poll. */
    private boolean refused;

    private boolean closed;

    /**
     * Sends nothing yet.
     *
     * @param events receives, on the loop, what the user's thread has to act on
     */
    public ShareFetcher(
            ShareConsumerConfig config,
            ClusterClient client,
            Clock clock,
            Backoff backoff,
            Uuid memberId,
            Consumer<ShareEvent> events) {
        this.client = client;
        this.clock = clock;
        this.backoff = backoff;
        this.events = events;
        this.requests = new ShareRequests(config, memberId.toString());
        this.membership = new ShareMembership(
                config, client, clock, backoff, requests.memberId(), this::advance, why -> refuse(null, why));
        client.onMetadata(metadata -> advance());
    }

    /** Replaces the subscription. */
    public void subscribe(List<String> topics) {
        // Metadata requests must not name a topic that was deleted: they may create it again.
        client.removeTopics(membership.topics().stream()
                .filter(topic -> !topics.contains(topic))
                .toList());
        client.addTopics(topics);
        membership.subscribe(topics);
    }

    /**
     * Notes a poll, and sends its acknowledgements.
     *
     * @param consumed how many {@link ShareEvent.Acquired} the user's thread has finished with; if that is all of them,
     *     more are fetched
     */
    public void poll(List<Acknowledgements> acknowledgements, long consumed) {
        refused = false;
        membership.onPoll();
        boolean wantedBefore = wanted;
        wanted = consumed == acquired;
        if (wanted != wantedBefore || !acknowledgements.isEmpty()) {
            acknowledge(acknowledgements);
        }
    }

    /** Sends acknowledgements; each gets an {@link ShareEvent.Acknowledged}. */
    public void acknowledge(List<Acknowledgements> acknowledgements) {
        acknowledgements.forEach(some -> some.lease().session().add(some));
        advance();
    }

    /** Sends the last acknowledgements, ends the sessions and leaves the group; then runs {@code done}. */
    public void unsubscribe(List<Acknowledgements> last, Runnable done) {
        wanted = false;
        sessions.values().forEach(ShareSession::close);
        events.accept(new ShareEvent.Left());
        membership.leave(() -> {
            afterSessions.add(done);
            advance();
        });
        subscribe(List.of());
        acknowledge(last);
    }

    private void advance() {
        if (closed) {
            return;
        }
        Map<Integer, Set<SharedPartition>> byLeader = wanted ? byLeader() : Map.of();
        for (int leader : byLeader.keySet()) {
            sessions.computeIfAbsent(leader, id -> new ShareSession(id, client, requests, backoff, new Responses()));
        }
        sessions.forEach((id, session) -> session.advance(wanted ? byLeader.getOrDefault(id, Set.of()) : null));
        if (!afterSessions.isEmpty() && sessions.values().stream().noneMatch(ShareSession::isClosing)) {
            afterSessions.forEach(client.loop()::execute);
            afterSessions.clear();
        }
    }

    private Map<Integer, Set<SharedPartition>> byLeader() {
        ClusterMetadata metadata = client.metadata();
        Map<Uuid, String> names = new HashMap<>();
        for (String name : membership.topics()) {
            ClusterMetadata.Topic topic = metadata.topic(name);
            if (topic != null) {
                names.put(topic.id(), name);
            }
        }
        Map<Integer, Set<SharedPartition>> byLeader = new TreeMap<>();
        for (TopicPartitions topic : membership.assignment()) {
            for (int number : topic.partitions()) {
                TopicPartition name = new TopicPartition(names.getOrDefault(topic.topicId(), ""), number);
                SharedPartition partition = new SharedPartition(topic.topicId(), name);
                ClusterMetadata.Broker leader = metadata.leader(name);
                if (leader == null) {
                    rest(partition);
                } else if (!resting.contains(partition)) {
                    byLeader.computeIfAbsent(leader.id(), id -> new LinkedHashSet<>())
                            .add(partition);
                }
            }
        }
        return byLeader;
    }

    private void rest(SharedPartition partition) {
        if (resting.add(partition)) {
            client.refreshMetadata();
            client.loop().schedule(Math.max(1, backoff.delayMs(1)), () -> {
                resting.remove(partition);
                advance();
            });
        }
    }

    private void refuse(@Nullable TopicPartition partition, String message) {
        if (!refused) {
            refused = true;
            events.accept(new ShareEvent.Refused(partition, message));
        }
    }

    /** Whether an error ends without the user: a group or its state may be new, or just reset. */
    private static boolean passes(ErrorCode error) {
        return error.isRetriable()
                || error == ErrorCode.UNKNOWN_SERVER_ERROR
                || error == ErrorCode.UNKNOWN_MEMBER_ID
                || error == ErrorCode.GROUP_ID_NOT_FOUND
                || error == ErrorCode.FENCED_STATE_EPOCH;
    }

    private final class Responses implements ShareSession.Listener {
        @Override
        public void onFetched(ShareSession session, SharedPartition partition, PartitionData data, int lockMs) {
            ErrorCode error = ErrorCode.of(data.errorCode());
            if (error != ErrorCode.NONE) {
                rest(partition);
                if (!passes(error) || error == ErrorCode.CORRUPT_MESSAGE) {
                    refuse(partition.name(), Objects.requireNonNullElse(data.errorMessage(), error.message()));
                }
            } else if (!data.acquiredRecords().isEmpty() && !session.isClosing() && !closed) {
                wanted = false;
                acquired++;
                events.accept(new ShareEvent.Acquired(
                        new Lease(partition, session, clock.monotonicMs(), lockMs),
                        data.records() instanceof MemoryRecords records
                                ? records.buffer().retainedSlice()
                                : Unpooled.EMPTY_BUFFER,
                        data.acquiredRecords()));
            }
        }

        @Override
        public void onAcknowledged(Acknowledgements acknowledgements, ErrorCode error) {
            events.accept(new ShareEvent.Acknowledged(acknowledgements, error));
        }

        @Override
        public void onSessionFailed(ErrorCode error, @Nullable String detail) {
            if (error == ErrorCode.UNSUPPORTED_VERSION) {
                refuse(null, NOT_OFFERED);
            } else if (!passes(error)) {
                refuse(
                        null,
                        "cannot fetch for share group " + requests.config().groupId() + ": "
                                + Objects.requireNonNullElse(detail, error.message()));
            }
            client.refreshMetadata();
        }

        @Override
        public void onIdle() {
            advance();
        }
    }

    /** Sends nothing more. */
    public void close() {
        closed = true;
        membership.close();
    }
}
