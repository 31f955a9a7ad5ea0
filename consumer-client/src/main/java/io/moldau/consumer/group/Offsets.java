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

/**
 * The offsets that a group has committed. A member commits under its member id and generation; a consumer with
 * partitions assigned manually commits without them. On the loop only.
 */
final class Offsets {

    /** After this many attempts every broker knows a new topic; a deleted one stays unknown. */
    private static final int MAX_ATTEMPTS_WITHOUT_TOPIC = 5;

    private final ConsumerGroupConfig config;
    private final CoordinatorClient coordinator;
    private final GroupMembership membership;
    private final Loop loop;
    private final Backoff backoff;
    private final int requestTimeoutMs;

    Offsets(
            ConsumerGroupConfig config,
            CoordinatorClient coordinator,
            GroupMembership membership,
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
        MemberState state = membership.state();
        MemberIdentity identity = membership.identity();
        boolean manuallyAssigned = state instanceof MemberState.NotSubscribed;
        if (state instanceof MemberState.Joining || state instanceof MemberState.Syncing) {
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
                        onFailure(OffsetCommit.error(response));
                    }

                    /** Also handles success, as NONE. */
                    @Override
                    public void onFailure(ErrorCode error) {
                        coordinator.onError(error);
                        if (error == ErrorCode.NONE) {
                            listener.onCommitted(null);
                        } else if (isRetriable(error, attempt) && mayRetry.getAsBoolean()) {
                            loop.schedule(Math.max(1, backoff.delayMs(attempt)), () -> retry(identity));
                        } else {
                            // First, so that the user's thread knows of lost partitions when it handles the failure.
                            checkMembership(error, identity);
                            listener.onCommitted(failure(error));
                        }
                    }

                    /**
                     * Retries only in the same generation: after a rebalance, others may have committed later offsets.
                     */
                    private void retry(MemberIdentity committer) {
                        if (committer.equals(membership.identity())) {
                            commit(offsets, mayRetry, listener, attempt + 1);
                        } else {
                            listener.onCommitted(failure(ErrorCode.ILLEGAL_GENERATION));
                        }
                    }
                }));
    }

    private static boolean isRetriable(ErrorCode error, int attempt) {
        return error.isRetriable()
                && (error != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || attempt < MAX_ATTEMPTS_WITHOUT_TOPIC);
    }

    private GroupFailure failure(ErrorCode error) {
        return GroupFailure.of("cannot commit to group " + config.groupId(), error);
    }

    /** A refused commit may be the first sign that this consumer is no longer a member. */
    private void checkMembership(ErrorCode error, MemberIdentity identity) {
        boolean expelled = error == ErrorCode.UNKNOWN_MEMBER_ID
                || error == ErrorCode.ILLEGAL_GENERATION
                || error == ErrorCode.FENCED_INSTANCE_ID;
        if (expelled && identity.isMember() && identity.equals(membership.identity())) {
            membership.onGenerationLost(error);
        }
    }

    /** Reads committed offsets; retries after a retriable error while {@code mayRetry}. */
    void fetch(Set<TopicPartition> partitions, BooleanSupplier mayRetry, CommittedListener listener) {
        fetch(partitions, mayRetry, listener, 1);
    }

    private void fetch(
            Set<TopicPartition> partitions, BooleanSupplier mayRetry, CommittedListener listener, int attempt) {
        coordinator.send(OffsetFetch.request(
                config.groupId(), partitions, requestTimeoutMs, new Reply<OffsetFetchResponse>() {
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
                        if (error.isRetriable() && mayRetry.getAsBoolean()) {
                            loop.schedule(
                                    Math.max(1, backoff.delayMs(attempt)),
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
