package io.moldau.consumer.group;

import io.moldau.config.ConsumerGroupConfig;
import io.moldau.consumer.assignor.Assignors;
import io.moldau.consumer.assignor.OwnedPartitions;
import io.moldau.protocol.api.ConsumerGroupMetadata;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.JoinGroupResponse;
import io.moldau.protocol.message.SyncGroupRequest.SyncGroupRequestAssignment;
import io.moldau.protocol.message.SyncGroupResponse;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.Backoff;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.CoordinatorClient;
import io.moldau.protocol.transport.client.CoordinatorClient.Reply;
import io.moldau.protocol.wire.InvalidFrameException;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves one member of the classic protocol through its {@link MemberState}s: waits until the user's thread has revoked partitions, joins, gets
 * an assignment, and joins again when the coordinator, the topics or the user require it. On the loop only.
 *
 * <p>A response is dropped if the state has changed since the request; {@code step} counts the changes.
 */
final class GroupMembership implements Membership {

    private static final Logger LOG = LoggerFactory.getLogger(GroupMembership.class);

    private final ConsumerGroupConfig config;
    private final Loop loop;
    private final CoordinatorClient coordinator;
    private final Backoff backoff;
    private final MemberMessages messages;
    private final Consumer<GroupEvent> events;
    private final SubscribedTopics topics;
    private final GroupLeader leader;
    private final Heartbeats heartbeats;
    private final LeaveGroup leaveGroup;

    private MemberState state = new MemberState.NotSubscribed();
    private MemberIdentity identity = MemberIdentity.NONE;

    /** The last identity with a generation, while subscribed. Without one, no coordinator would refuse a transaction. */
    private MemberIdentity lastMember = MemberIdentity.NONE;

    private int step;
    private int rounds;
    private int failures;

    /** The topics of the last JoinGroup request. */
    private Set<String> joinedTopics = Set.of();

    /** The partitions that the member keeps while it joins: none, unless the group is cooperative. */
    private List<TopicPartition> owned = List.of();

    private @Nullable OwnedPartitions lastAssignment;

    /** Why the member has to join again right after this rebalance; null if it need not. */
    private @Nullable String rejoinReason;

    private String joinReason = "";

    GroupMembership(
            ConsumerGroupConfig config,
            ClusterClient client,
            CoordinatorClient coordinator,
            Backoff backoff,
            MemberMessages messages,
            Consumer<GroupEvent> events,
            SubscribedTopics topics) {
        this.config = config;
        this.loop = client.loop();
        this.coordinator = coordinator;
        this.backoff = backoff;
        this.messages = messages;
        this.events = events;
        this.topics = topics;
        this.leader = new GroupLeader(client, () -> rejoin("the group's topics changed"));
        this.heartbeats = new Heartbeats(loop, coordinator, messages, config.heartbeatIntervalMs(), this::onHeartbeat);
        this.leaveGroup = new LeaveGroup(config, coordinator, messages);
    }

    @Override
    public boolean isSubscribed() {
        return !(state instanceof MemberState.NotSubscribed);
    }

    @Override
    public int tenure() {
        return identity.generation();
    }

    @Override
    public ConsumerGroupMetadata metadata() {
        return lastMember.in(config.groupId(), config.instanceId());
    }

    @Override
    public MemberIdentity identity() {
        return identity;
    }

    private void become(MemberState next) {
        LOG.debug("group {}: {} -> {}", config.groupId(), state, next);
        state = next;
        step++;
    }

    private void becomePreparing(boolean lost, String reason) {
        int round = ++rounds;
        joinReason = reason;
        become(new MemberState.Preparing(round));
        events.accept(new GroupEvent.JoinRequired(round, lost));
    }

    /** The member has lost its partitions, because the coordinator removed it or the user does not poll. */
    private void becomeLost(MemberIdentity next, String reason) {
        LOG.info("group {}: {} lost its partitions: {}", config.groupId(), identity.name(), reason);
        endGeneration();
        identity = next;
        becomePreparing(true, reason);
    }

    private void becomeRefused(String what, ErrorCode error) {
        LOG.info("group {}: {} is refused: {}", config.groupId(), identity.name(), error.message());
        endGeneration();
        identity = MemberIdentity.NONE;
        become(new MemberState.Refused());
        events.accept(new GroupEvent.Failed(GroupFailure.of(what, error)));
    }

    private void endGeneration() {
        heartbeats.stop();
        leader.stop();
    }

    @Override
    public void subscribe(TopicSelection selection) {
        topics.select(selection);
        if (state instanceof MemberState.Refused) {
            become(new MemberState.NotSubscribed());
        }
        onTopicsChanged();
    }

    @Override
    public void onTopicsChanged() {
        Set<String> subscribed = topics.names();
        if (subscribed == null) {
            return;
        }
        if (state instanceof MemberState.NotSubscribed) {
            becomePreparing(false, "the subscription is new");
        } else if (state instanceof MemberState.Stable && !subscribed.equals(joinedTopics)) {
            rejoin("the subscription changed");
        }
    }

    @Override
    public void onAssigned(boolean revoked) {
        if (revoked) {
            rejoin("it has revoked partitions");
        }
    }

    /** Joins again as soon as the rebalance under way, if any, is over. */
    private void rejoin(String reason) {
        if (state instanceof MemberState.Stable) {
            LOG.info("group {}: {} joins again: {}", config.groupId(), identity.name(), reason);
            becomePreparing(false, reason);
        } else if (isJoining()) {
            rejoinReason = reason;
        }
    }

    @Override
    public boolean isJoining() {
        return state instanceof MemberState.Joining || state instanceof MemberState.Syncing;
    }

    @Override
    public void join(int round, List<TopicPartition> stillOwned) {
        if (state instanceof MemberState.Preparing preparing && preparing.round() == round) {
            endGeneration();
            owned = stillOwned;
            join();
        }
    }

    private void join() {
        Set<String> subscribed = topics.names();
        joinedTopics = subscribed == null ? Set.of() : subscribed;
        rejoinReason = null;
        become(new MemberState.Joining());
        coordinator.send(messages.join(
                identity, joinedTopics, owned, lastAssignment, joinReason, reply("cannot join", this::onJoined)));
    }

    /** Passes a response on, or handles a failure, unless the state has changed since. */
    private <R> Reply<R> reply(String what, Consumer<R> onResponse) {
        int sentAt = step;
        return new Reply<R>() {
            @Override
            public void onResponse(R response, int version) {
                if (step == sentAt) {
                    onResponse.accept(response);
                }
            }

            @Override
            public void onFailure(ErrorCode error) {
                if (step == sentAt) {
                    onJoinFailed(what, error);
                }
            }
        };
    }

    private void onJoined(JoinGroupResponse response) {
        ErrorCode error = ErrorCode.of(response.errorCode());
        if (error == ErrorCode.MEMBER_ID_REQUIRED) {
            identity = MemberIdentity.named(response.memberId());
            join();
            return;
        }
        if (error != ErrorCode.NONE) {
            onJoinFailed("cannot join", error);
            return;
        }
        boolean leads = response.leader().equals(response.memberId());
        identity = new MemberIdentity(response.generationId(), response.memberId(), response.protocolName());
        lastMember = identity;
        LOG.info(
                "group {}: {} joined generation {}{}",
                config.groupId(),
                identity.name(),
                identity.generation(),
                leads ? " as its leader, assignor " + identity.protocol() : "");
        become(new MemberState.Syncing());
        heartbeats.start(identity);
        if (leads && !response.skipAssignment()) {
            assign(response);
            return;
        }
        if (leads) {
            leader.keepAssignment(response.members());
        }
        sync(List.of());
    }

    private void assign(JoinGroupResponse response) {
        String protocol = response.protocolName();
        if (protocol == null || !config.assignors().contains(protocol)) {
            becomeRefused("cannot lead with assignor " + protocol, ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
            return;
        }
        leader.assign(Assignors.named(protocol), response.members(), this::sync);
    }

    private void sync(List<SyncGroupRequestAssignment> assignments) {
        coordinator.send(messages.sync(identity, assignments, reply("cannot get an assignment", this::onSynced)));
    }

    private void onSynced(SyncGroupResponse response) {
        ErrorCode error = ErrorCode.of(response.errorCode());
        if (error != ErrorCode.NONE) {
            onJoinFailed("cannot get an assignment", error);
            return;
        }
        Set<TopicPartition> assigned;
        try {
            assigned = GroupProtocol.readAssignment(response.assignment());
        } catch (InvalidFrameException e) {
            becomeRefused("the group's leader sent an invalid assignment", ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
            return;
        }
        failures = 0;
        lastAssignment = new OwnedPartitions(identity.generation(), List.copyOf(assigned));
        become(new MemberState.Stable());
        LOG.info("group {}: {} is assigned {} partitions", config.groupId(), identity.name(), assigned.size());
        events.accept(new GroupEvent.Assigned(assigned));
        if (rejoinReason != null) {
            rejoin(rejoinReason);
        } else {
            onTopicsChanged();
        }
    }

    /** A JoinGroup or SyncGroup request failed. */
    private void onJoinFailed(String what, ErrorCode error) {
        coordinator.onError(error);
        switch (error) {
            case UNKNOWN_MEMBER_ID -> startOver(MemberIdentity.NONE, error);
            case ILLEGAL_GENERATION -> startOver(MemberIdentity.named(identity.memberId()), error);
            case REBALANCE_IN_PROGRESS -> joinLater();
            // The response has no message, and the code alone does not tell these causes apart.
            case INCONSISTENT_GROUP_PROTOCOL ->
                becomeRefused(what + " (it may be a share group, or have other assignors)", error);
            default -> {
                if (error.isRetriable()) {
                    joinLater();
                } else {
                    becomeRefused(what, error);
                }
            }
        }
    }

    private void startOver(MemberIdentity next, ErrorCode error) {
        if (owned.isEmpty()) {
            identity = next;
            joinLater();
        } else {
            becomeLost(next, error.message());
        }
    }

    private void joinLater() {
        endGeneration();
        become(new MemberState.Joining());
        int waitingAt = step;
        loop.schedule(Math.max(1, backoff.delayMs(++failures)), () -> {
            if (step == waitingAt) {
                join();
            }
        });
    }

    private void onHeartbeat(ErrorCode error) {
        coordinator.onError(error);
        if (error == ErrorCode.REBALANCE_IN_PROGRESS) {
            if (state instanceof MemberState.Stable) {
                rejoin("the group rebalances");
            }
        } else if (error != ErrorCode.NONE && !error.isRetriable()) {
            onExpelled(error);
        }
    }

    @Override
    public void onExpelled(ErrorCode error) {
        switch (error) {
            case UNKNOWN_MEMBER_ID -> becomeLost(MemberIdentity.NONE, error.message());
            case ILLEGAL_GENERATION -> becomeLost(MemberIdentity.named(identity.memberId()), error.message());
            default -> becomeRefused("out of group " + config.groupId(), error);
        }
    }

    @Override
    public void onPollExceeded() {
        if (identity.isMember() && !(state instanceof MemberState.Joining)) {
            String reason = "no poll in max.poll.interval.ms=" + config.maxPollIntervalMs();
            leaveGroup.send(identity, reason, isJoining(), () -> {});
            becomeLost(MemberIdentity.NONE, reason);
        }
    }

    @Override
    public void leave(String reason, Runnable done) {
        endGeneration();
        leaveGroup.send(identity, reason, isJoining(), done);
        identity = MemberIdentity.NONE;
        lastMember = MemberIdentity.NONE;
        lastAssignment = null;
        become(new MemberState.NotSubscribed());
    }
}
