package io.moldau.consumer.group;

import io.moldau.config.ConsumerGroupConfig;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.OffsetCommitResponse;
import io.moldau.protocol.message.OffsetFetchResponse;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.Backoff;
import io.moldau.protocol.transport.client.CoordinatorClient;
import io.moldau.protocol.transport.client.CoordinatorClient.Reply;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The offsets that a group has committed. A member commits under its member id and its generation or epoch; a consumer with
 * partitions assigned manually commits without them. On the loop only.
 */
final class Offsets {

    /** After this many attempts every broker knows a new topic; a deleted one stays unknown. */
    private static final int MAX_ATTEMPTS_WITHOUT_TOPIC = 5;

    private final ConsumerGroupConfig config;
    private final CoordinatorClient coordinator;
    private final Supplier<Membership> membership;
    private final Loop loop;
    private final Backoff backoff;
    private final int requestTimeoutMs;

    Offsets(
            ConsumerGroupConfig config,
            CoordinatorClient coordinator,
            Supplier<Membership> membership,
            Loop loop,
            Backoff backoff,
            int requestTimeoutMs) {
        this.config = config;
        this.coordinator = coordinator;
        this.membership = membership;
        this.loop = loop;
        this.backoff = backoff;
        this.requestTimeoutMs = requestTimeoutMs;
    }

    /** Commits; retries after a retriable error while {@code mayRetry}. */
    void commit(Map<TopicPartition, OffsetAndMetadata> offsets, BooleanSupplier mayRetry, CommitListener listener) {
        commit(offsets, mayRetry, listener, 1);
    }

    private void commit(
            Map<TopicPartition, OffsetAndMetadata> offsets,
            BooleanSupplier mayRetry,
            CommitListener listener,
            int attempt) {
        MemberIdentity identity = membership.get().identity();
        boolean manuallyAssigned = !membership.get().isSubscribed();
        int tenure = membership.get().tenure();
        if (membership.get().isJoining()) {
            listener.onCommitted(failure(ErrorCode.REBALANCE_IN_PROGRESS));
            return;
        }
        if (!manuallyAssigned && !identity.isMember()) {
            listener.onCommitted(failure(ErrorCode.UNKNOWN_MEMBER_ID));
            return;
        }
        coordinator.send(OffsetCommit.request(
                config.groupId(),
                identity,
                manuallyAssigned ? null : config.instanceId(),
                offsets,
                requestTimeoutMs,
                new Reply<OffsetCommitResponse>() {
                    @Override
                    public void onResponse(OffsetCommitResponse response, int version) {
                        ErrorCode error = OffsetCommit.error(response);
                        boolean groupIsGone = error == ErrorCode.GROUP_ID_NOT_FOUND && identity.isMember();
                        onFailure(groupIsGone ? ErrorCode.UNKNOWN_MEMBER_ID : error);
                    }

                    /** Also handles success, as NONE. */
                    @Override
                    public void onFailure(ErrorCode error) {
                        coordinator.onError(error);
                        if (error == ErrorCode.NONE) {
                            listener.onCommitted(null);
                        } else if (isRetriable(error, attempt) && mayRetry.getAsBoolean()) {
                            loop.schedule(retryDelayMs(error, identity, attempt), this::retry);
                        } else {
                            // First, so that the user's thread knows of lost partitions when it handles the failure.
                            checkMembership(error, identity);
                            listener.onCommitted(failure(error));
                        }
                    }

                    private void retry() {
                        if (tenure == membership.get().tenure()) {
                            commit(offsets, mayRetry, listener, attempt + 1);
                        } else {
                            listener.onCommitted(failure(ErrorCode.ILLEGAL_GENERATION));
                        }
                    }
                }));
    }

    private static boolean isRetriable(ErrorCode error, int attempt) {
        return error == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
                ? attempt < MAX_ATTEMPTS_WITHOUT_TOPIC
                : error.isRetriable() || error == ErrorCode.STALE_MEMBER_EPOCH;
    }

    /** An epoch is stale if a heartbeat has overtaken the request; its response has usually brought the new one. */
    private long retryDelayMs(ErrorCode error, MemberIdentity sent, int attempt) {
        boolean newerEpoch = error == ErrorCode.STALE_MEMBER_EPOCH
                && !sent.equals(membership.get().identity());
        return newerEpoch ? 1 : Math.max(1, backoff.delayMs(attempt));
    }

    private GroupFailure failure(ErrorCode error) {
        return GroupFailure.of("cannot commit to group " + config.groupId(), error);
    }

    /** A refused request may be the first sign that this consumer is no longer a member. */
    private void checkMembership(ErrorCode error, MemberIdentity identity) {
        boolean expelled = error == ErrorCode.UNKNOWN_MEMBER_ID
                || error == ErrorCode.ILLEGAL_GENERATION
                || error == ErrorCode.FENCED_INSTANCE_ID
                || error == ErrorCode.FENCED_MEMBER_EPOCH;
        if (expelled && identity.isMember() && identity.equals(membership.get().identity())) {
            membership.get().onExpelled(error);
        }
    }

    /** Reads committed offsets; retries after a retriable error while {@code mayRetry}. */
    void fetch(Set<TopicPartition> partitions, BooleanSupplier mayRetry, CommittedListener listener) {
        fetch(partitions, mayRetry, listener, 1);
    }

    private void fetch(
            Set<TopicPartition> partitions, BooleanSupplier mayRetry, CommittedListener listener, int attempt) {
        MemberIdentity identity = membership.get() instanceof HeartbeatMembership
                ? membership.get().identity()
                : MemberIdentity.NONE;
        coordinator.send(OffsetFetch.request(
                config.groupId(), identity, partitions, requestTimeoutMs, new Reply<OffsetFetchResponse>() {
                    @Override
                    public void onResponse(OffsetFetchResponse response, int version) {
                        OffsetFetch.Result result = OffsetFetch.read(response, version);
                        if (result.error() == ErrorCode.NONE) {
                            listener.onOffsets(result.offsets(), null);
                        } else {
                            onFailure(result.error());
                        }
                    }

                    @Override
                    public void onFailure(ErrorCode error) {
                        coordinator.onError(error);
                        checkMembership(error, identity);
                        // Who is no longer a member may read offsets all the same.
                        boolean outdated = error == ErrorCode.STALE_MEMBER_EPOCH
                                || (error == ErrorCode.UNKNOWN_MEMBER_ID && identity.isMember());
                        if ((error.isRetriable() || outdated) && mayRetry.getAsBoolean()) {
                            loop.schedule(
                                    retryDelayMs(error, identity, attempt),
                                    () -> fetch(partitions, mayRetry, listener, attempt + 1));
                        } else {
                            listener.onOffsets(
                                    Map.of(),
                                    GroupFailure.of("cannot read the offsets of group " + config.groupId(), error));
                        }
                    }
                }));
    }
}
