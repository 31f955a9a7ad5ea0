package io.moldau.consumer.group;

import io.moldau.config.ConsumerConfig;
import io.moldau.config.ConsumerGroupConfig;
import io.moldau.consumer.group.HeartbeatMessages.Topics;
import io.moldau.protocol.api.ConsumerGroupMetadata;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ConsumerGroupHeartbeatResponse;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.runtime.Ordered;
import io.moldau.protocol.transport.client.Backoff;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.CoordinatorClient;
import io.moldau.protocol.transport.client.CoordinatorClient.Reply;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member of the consumer protocol (KIP-848). It has one heartbeat in flight at most, and sends the next after the
 * interval that the response names, or at once if its subscription or its partitions have changed. On the loop only.
 *
 * <p>A response is dropped if the state has changed since the request; {@code step} counts the changes.
 */
final class HeartbeatMembership implements Membership {

    private enum State {
        NOT_SUBSCRIBED,
        /** Waits until the user's thread has given up all partitions. */
        PREPARING,
        /** Sends heartbeats, with epoch 0 until the first succeeds. */
        ACTIVE,
        /** Until the user subscribes again. */
        REFUSED
    }

    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatMembership.class);

    private static final int JOINING = 0;
    private static final int MAX_LEAVE_ATTEMPTS = 5;

    private final ConsumerGroupConfig config;
    private final Loop loop;
    private final Clock clock;
    private final RandomGenerator random;
    private final CoordinatorClient coordinator;
    private final Backoff backoff;
    private final SubscribedTopics subscribed;
    private final Consumer<GroupEvent> events;
    private final Consumer<TopicSelection> fallBack;
    private final HeartbeatMessages messages;
    private final TopicNames names;

    private State state = State.NOT_SUBSCRIBED;
    private int step;
    private int tenure;
    private int failures;

    /** Chosen at the first join, and kept: a coordinator that has missed a leave then sees no second member. */
    private String memberId = "";

    /** The last epoch stays until the next join, so that a transaction with lost partitions is refused. */
    private int epoch = JOINING;

    /** Whether a join has been sent and no leave since. */
    private boolean mayBeListed;

    /** Whether a coordinator has ever accepted a heartbeat. */
    private boolean hasJoined;

    private @Nullable TopicSelection selected;
    private Topics topics = Topics.NONE;

    /** The subscription, if the coordinator resolves it. */
    private TopicSelection.@Nullable Matching brokerPattern;

    private Holdings holdings = new Holdings();

    /** Whether a heartbeat is in flight, or waits for its retry. */
    private boolean sending;

    private Loop.@Nullable Timer nextHeartbeat;
    private Loop.@Nullable Timer sessionEnd;

    /** @param fallBack takes the subscription over if the first coordinator does not offer this protocol */
    HeartbeatMembership(
            ConsumerConfig consumer,
            ClusterClient client,
            CoordinatorClient coordinator,
            Clock clock,
            RandomGenerator random,
            Backoff backoff,
            SubscribedTopics subscribed,
            Consumer<GroupEvent> events,
            Consumer<TopicSelection> fallBack) {
        this.fallBack = fallBack;
        int requestTimeoutMs = consumer.client().requestTimeoutMs();
        this.config = Objects.requireNonNull(consumer.group());
        this.loop = client.loop();
        this.clock = clock;
        this.random = random;
        this.coordinator = coordinator;
        this.backoff = backoff;
        this.subscribed = subscribed;
        this.events = events;
        this.messages = new HeartbeatMessages(config, consumer.rack(), requestTimeoutMs);
        this.names = new TopicNames(client, backoff, requestTimeoutMs, this::announce);
    }

    @Override
    public boolean isSubscribed() {
        return state != State.NOT_SUBSCRIBED;
    }

    @Override
    public boolean isJoining() {
        return false;
    }

    @Override
    public MemberIdentity identity() {
        return isMember() ? new MemberIdentity(epoch, memberId, null) : MemberIdentity.NONE;
    }

    private boolean isMember() {
        return state == State.ACTIVE && epoch != JOINING;
    }

    @Override
    public int tenure() {
        return tenure;
    }

    @Override
    public ConsumerGroupMetadata metadata() {
        return isSubscribed() && !memberId.isEmpty()
                ? new ConsumerGroupMetadata(config.groupId(), epoch, memberId, config.instanceId())
                : ConsumerGroupMetadata.ofGroup(config.groupId());
    }

    /** Every change of the state ends the heartbeats, and begins without partitions. */
    private void become(State next) {
        LOG.debug("group {}: {} -> {}", config.groupId(), state, next);
        state = next;
        step++;
        tenure++;
        sending = false;
        cancel(nextHeartbeat);
        cancel(sessionEnd);
        holdings = new Holdings();
        names.want(Set.of());
        messages.startOver();
    }

    private static void cancel(Loop.@Nullable Timer timer) {
        if (timer != null) {
            timer.cancel();
        }
    }

    private void becomePreparing() {
        become(State.PREPARING);
        events.accept(new GroupEvent.JoinRequired(step, true));
    }

    private void becomeLost(String reason) {
        LOG.info("group {}: {} lost its partitions: {}", config.groupId(), memberId, reason);
        becomePreparing();
    }

    private void becomeRefused(ErrorCode error, @Nullable String detail) {
        String why = error == ErrorCode.UNSUPPORTED_VERSION
                ? "its coordinator does not offer group.protocol=consumer; use group.protocol=classic, or have the"
                        + " feature group.version raised"
                : Objects.requireNonNullElse(detail, error.message());
        LOG.info("group {}: {} is refused: {}", config.groupId(), memberId, why);
        become(State.REFUSED);
        events.accept(
                new GroupEvent.Failed(new GroupFailure(error, "cannot be in group " + config.groupId() + ": " + why)));
    }

    @Override
    public void subscribe(TopicSelection selection) {
        selected = selection;
        if (state == State.REFUSED) {
            become(State.NOT_SUBSCRIBED);
        }
        if (selection instanceof TopicSelection.Matching matching
                && BrokerPatterns.meansTheSame(matching.pattern(), config.excludeInternalTopics())) {
            brokerPattern = matching;
            use(new Topics(List.of(), matching.pattern().pattern()));
        } else {
            resolveHere(selection);
        }
    }

    private void resolveHere(TopicSelection selection) {
        brokerPattern = null;
        subscribed.select(selection);
        // Until the topics of a pattern are listed, these are the earlier ones.
        onTopicsChanged();
    }

    @Override
    public void onTopicsChanged() {
        Set<String> now = subscribed.names();
        if (now != null && brokerPattern == null) {
            use(new Topics(now.stream().sorted().toList(), ""));
        }
    }

    private void use(Topics now) {
        topics = now;
        if (state == State.NOT_SUBSCRIBED) {
            becomePreparing();
        } else {
            sendNews();
        }
    }

    @Override
    public void join(int round, List<TopicPartition> stillOwned) {
        if (state != State.PREPARING || round != step) {
            return;
        }
        if (memberId.isEmpty()) {
            memberId = new Uuid(random.nextLong(), random.nextLong()).toString();
        }
        become(State.ACTIVE);
        epoch = JOINING;
        if (failures == 0) {
            send();
        } else {
            retry();
        }
    }

    @Override
    public void onAssigned(boolean revoked) {
        if (isMember()) {
            if (revoked) {
                tenure++;
            }
            holdings.confirm();
            sendNews();
        }
    }

    private void sendNews() {
        if (state == State.ACTIVE && !sending && messages.isNews(topics, holdings.held())) {
            send();
        }
    }

    private void send() {
        cancel(nextHeartbeat);
        sending = true;
        mayBeListed = true;
        int sentAt = step;
        long sentMs = clock.monotonicMs();
        coordinator.send(messages.heartbeat(memberId, epoch, topics, holdings.held(), new Reply<>() {
            @Override
            public void onResponse(ConsumerGroupHeartbeatResponse response, int version) {
                if (step != sentAt) {
                    return;
                }
                if (response.errorCode() == ErrorCode.NONE.code()) {
                    onHeartbeat(response, sentMs);
                } else {
                    onError(ErrorCode.of(response.errorCode()), response.errorMessage());
                }
            }

            @Override
            public void onFailure(ErrorCode error) {
                if (step == sentAt) {
                    onError(error, null);
                }
            }
        }));
    }

    private void retry() {
        sending = true;
        messages.startOver();
        nextHeartbeat = loop.schedule(Math.max(1, backoff.delayMs(failures)), this::send);
    }

    private void onHeartbeat(ConsumerGroupHeartbeatResponse response, long sentMs) {
        // Counted from the request, the session ends here before it ends on the coordinator.
        long sessionLeftMs = sentMs + config.sessionTimeoutMs() - clock.monotonicMs();
        if (sessionLeftMs <= 0 && epoch == JOINING) {
            onError(ErrorCode.REQUEST_TIMED_OUT, null);
            return;
        }
        if (sessionLeftMs <= 0) {
            onSessionEnded();
            return;
        }
        if (epoch == JOINING) {
            LOG.info("group {}: {} joined in epoch {}", config.groupId(), memberId, response.memberEpoch());
        }
        epoch = response.memberEpoch();
        hasJoined = true;
        failures = 0;
        sending = false;
        cancel(sessionEnd);
        sessionEnd = loop.schedule(sessionLeftMs, this::onSessionEnded);
        nextHeartbeat =
                loop.schedule(Math.max(1, Math.min(response.heartbeatIntervalMs(), sessionLeftMs / 2)), this::send);
        if (response.assignment() != null) {
            holdings.assign(response.assignment());
            names.want(holdings.topics());
            announce();
        } else {
            sendNews();
        }
    }

    private void onSessionEnded() {
        becomeLost("no coordinator has responded in session.timeout.ms=" + config.sessionTimeoutMs());
    }

    private void announce() {
        Set<TopicPartition> partitions = holdings.announce(names::of);
        if (partitions != null) {
            LOG.info("group {}: {} is assigned {} partitions", config.groupId(), memberId, partitions.size());
            if (brokerPattern != null) {
                // So that the metadata requests stop naming a deleted topic, which might create it again.
                subscribed.select(new TopicSelection.Named(Ordered.copyOf(
                        partitions.stream().map(TopicPartition::topic).toList())));
            }
            events.accept(new GroupEvent.Assigned(partitions));
        }
        sendNews();
    }

    private void onError(ErrorCode error, @Nullable String detail) {
        coordinator.onError(error);
        failures++;
        if (error.isRetriable()) {
            retry();
        } else if (error == ErrorCode.INVALID_REGULAR_EXPRESSION) {
            if (brokerPattern != null) {
                topics = Topics.NONE;
                resolveHere(brokerPattern);
            }
            retry();
        } else if (error == ErrorCode.FENCED_MEMBER_EPOCH
                || error == ErrorCode.UNKNOWN_MEMBER_ID
                // A commit gets it from a group that has become classic.
                || error == ErrorCode.ILLEGAL_GENERATION
                // To a join it means that the id belongs to a group that cannot be converted.
                || (error == ErrorCode.GROUP_ID_NOT_FOUND && epoch != JOINING)) {
            becomeLost(error.message());
        } else if (error == ErrorCode.UNSUPPORTED_VERSION
                && !hasJoined
                && selected != null
                && config.heartbeatIntervalMs() < config.sessionTimeoutMs()) {
            LOG.warn(
                    "group {}: uses the classic protocol, because its coordinator does not offer group.protocol=consumer",
                    config.groupId());
            become(State.NOT_SUBSCRIBED);
            fallBack.accept(selected);
        } else {
            becomeRefused(error, detail);
        }
    }

    @Override
    public void onExpelled(ErrorCode error) {
        onError(error, null);
    }

    @Override
    public void onPollExceeded() {
        if (state == State.ACTIVE) {
            String reason = "no poll in max.poll.interval.ms=" + config.maxPollIntervalMs();
            becomeLost(reason);
            sendLeave(reason, () -> {});
        }
    }

    @Override
    public void leave(String reason, Runnable done) {
        // Without a coordinator the first join has gone nowhere yet, and a close need not wait.
        boolean waits = epoch != JOINING || coordinator.isKnown();
        become(State.NOT_SUBSCRIBED);
        epoch = JOINING;
        failures = 0;
        brokerPattern = null;
        sendLeave(reason, waits ? done : () -> {});
        if (!waits) {
            done.run();
        }
    }

    private void sendLeave(String reason, Runnable done) {
        if (mayBeListed) {
            mayBeListed = false;
            LOG.info("group {}: {} leaves: {}", config.groupId(), memberId, reason);
            sendLeave(1, done);
        } else {
            done.run();
        }
    }

    /** Retries: a lost leave stops the partitions, and locks the instance id, until the session has timed out. */
    private void sendLeave(int attempt, Runnable done) {
        coordinator.send(messages.leave(memberId, new Reply<>() {
            @Override
            public void onResponse(ConsumerGroupHeartbeatResponse response, int version) {
                onFailure(ErrorCode.of(response.errorCode()));
            }

            /** Also handles success, as NONE. */
            @Override
            public void onFailure(ErrorCode error) {
                coordinator.onError(error);
                if (!error.isRetriable() || attempt == MAX_LEAVE_ATTEMPTS) {
                    done.run();
                    return;
                }
                loop.schedule(Math.max(1, backoff.delayMs(attempt)), () -> {
                    if (mayBeListed) {
                        done.run();
                    } else {
                        sendLeave(attempt + 1, done);
                    }
                });
            }
        }));
    }
}
