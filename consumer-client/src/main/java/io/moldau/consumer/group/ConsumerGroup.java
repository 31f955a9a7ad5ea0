package io.moldau.consumer.group;

import io.moldau.config.ConsumerConfig;
import io.moldau.config.ConsumerGroupConfig;
import io.moldau.consumer.assignor.Assignor;
import io.moldau.consumer.assignor.Assignors;
import io.moldau.protocol.api.ConsumerGroupMetadata;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.transport.client.Backoff;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.ClusterMetadata;
import io.moldau.protocol.transport.client.CoordinatorClient;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The group that a consumer commits to, and of which it is a member while it subscribes. On the loop only, except
 * {@link #onPoll} and {@link #isCooperative}.
 */
public final class ConsumerGroup {

    private final boolean cooperative;
    private final CoordinatorClient coordinator;
    private final SubscribedTopics topics;
    private final Membership classic;
    private Membership membership;
    private final Offsets offsets;
    private final PollDeadline polls;
    private final Consumer<GroupEvent> events;

    /** The subscribed topics that the last metadata denied. */
    private List<String> denied = List.of();

    /**
     * Sends nothing yet.
     *
     * @param random chooses the member id in the consumer protocol; used on the loop
     * @param events receives, on the loop, what the user's thread has to act on
     */
    public ConsumerGroup(
            ConsumerConfig consumer,
            ConsumerGroupConfig config,
            ClusterClient client,
            Clock clock,
            RandomGenerator random,
            Backoff backoff,
            Consumer<GroupEvent> events) {
        int requestTimeoutMs = consumer.client().requestTimeoutMs();
        List<Assignor> assignors =
                config.assignors().stream().map(Assignors::named).toList();
        this.cooperative = assignors.stream().allMatch(Assignor::isCooperative);
        this.events = events;
        this.coordinator = new CoordinatorClient(
                CoordinatorClient.Kind.GROUP, config.groupId(), client, backoff, requestTimeoutMs);
        this.topics = new SubscribedTopics(
                client,
                backoff,
                requestTimeoutMs,
                consumer.client().metadataMaxAgeMs(),
                config.excludeInternalTopics(),
                this::onTopicsChanged);
        this.classic = new GroupMembership(
                config,
                client,
                coordinator,
                backoff,
                new MemberMessages(config, assignors, consumer.rack(), requestTimeoutMs),
                events,
                topics);
        this.membership = config.protocol() == ConsumerGroupConfig.Protocol.CONSUMER
                ? new HeartbeatMembership(
                        consumer, client, coordinator, clock, random, backoff, topics, events, this::fallBack)
                : classic;
        this.offsets = new Offsets(config, coordinator, () -> membership, client.loop(), backoff, requestTimeoutMs);
        this.polls =
                new PollDeadline(clock, client.loop(), config.maxPollIntervalMs(), () -> membership.onPollExceeded());
        client.onMetadata(this::reportDenied);
    }

    /** Programs from before 0.5.0 may set {@code group.protocol=consumer}, and rely on brokers without it. */
    private void fallBack(TopicSelection selection) {
        membership = classic;
        classic.subscribe(selection);
    }

    /** A denied topic has no partitions to assign: without an error its consumer would wait forever. */
    private void reportDenied(ClusterMetadata metadata) {
        Set<String> subscribed = Objects.requireNonNullElse(topics.names(), Set.of());
        List<String> now = metadata.topics().values().stream()
                .filter(topic -> topic.error() == ErrorCode.TOPIC_AUTHORIZATION_FAILED)
                .map(ClusterMetadata.Topic::name)
                .filter(subscribed::contains)
                .sorted()
                .toList();
        if (!denied.containsAll(now)) {
            events.accept(new GroupEvent.TopicsDenied(
                    GroupFailure.of(String.join(", ", now), ErrorCode.TOPIC_AUTHORIZATION_FAILED)));
        }
        denied = now;
    }

    private void onTopicsChanged() {
        membership.onTopicsChanged();
    }

    /**
     * Whether a classic member keeps partitions while it joins: if every configured assignor allows it. Any thread.
     */
    public boolean isCooperative() {
        return cooperative;
    }

    /** Notes that the user polls. Any thread. */
    public void onPoll() {
        polls.onPoll();
    }

    /** Subscribes to these topics, and joins the group unless this consumer is already a member. */
    public void subscribe(TopicSelection selection) {
        denied = List.of();
        polls.start();
        membership.subscribe(selection);
    }

    /**
     * Answers {@link GroupEvent.JoinRequired}: the user's thread has revoked partitions and still reads {@code owned}.
     */
    public void join(int round, List<TopicPartition> owned) {
        membership.join(round, owned);
    }

    /** Answers {@link GroupEvent.Assigned}; {@code revoked} if the user's thread has given up partitions for it. */
    public void onAssigned(boolean revoked) {
        membership.onAssigned(revoked);
    }

    /**
     * Ends the subscription and leaves the group; {@code done} runs after the coordinator's response, or if there is
     * none.
     */
    public void unsubscribe(String reason, Runnable done) {
        polls.stop();
        membership.leave(reason, done);
        topics.select(null);
        events.accept(new GroupEvent.Unsubscribed());
    }

    /** Commits offsets; retries after a retriable error while {@code mayRetry}. */
    public void commit(
            Map<TopicPartition, OffsetAndMetadata> committed, BooleanSupplier mayRetry, CommitListener listener) {
        offsets.commit(committed, mayRetry, listener);
    }

    /** What a transactional producer sends with the offsets of this consumer. */
    public ConsumerGroupMetadata metadata() {
        return membership.metadata();
    }

    /** Reads committed offsets; retries after a retriable error while {@code mayRetry}. */
    public void committed(Set<TopicPartition> partitions, BooleanSupplier mayRetry, CommittedListener listener) {
        offsets.fetch(partitions, mayRetry, listener);
    }

    /** Fails the requests that wait for a coordinator. */
    public void close() {
        polls.stop();
        topics.select(null);
        coordinator.close();
    }
}
