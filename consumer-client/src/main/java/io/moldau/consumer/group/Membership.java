package io.moldau.consumer.group;

import io.moldau.protocol.api.ConsumerGroupMetadata;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.util.List;

/** A consumer's place in its group, in either protocol. On the loop only. */
sealed interface Membership permits GroupMembership, HeartbeatMembership {

    /** The user subscribes, which may resolve an earlier refusal. */
    void subscribe(TopicSelection selection);

    /** The subscribed topics are known, or have changed. */
    void onTopicsChanged();

    /** The user's thread is ready for {@code round} and continues to read {@code stillOwned}. */
    void join(int round, List<TopicPartition> stillOwned);

    /** The user's thread has acted on the next {@link GroupEvent.Assigned}; {@code revoked} if it gave up partitions. */
    void onAssigned(boolean revoked);

    /** The user has not polled for too long: the member leaves, and joins again at the next poll. */
    void onPollExceeded();

    /** The coordinator refused a request under the present {@link #identity}. */
    void onExpelled(ErrorCode error);

    /** Leaves the group; {@code done} runs after the coordinator's response, or if there is none. */
    void leave(String reason, Runnable done);

    /** Whether the user subscribes; if not, partitions are assigned manually. */
    boolean isSubscribed();

    /** Whether a rebalance forbids commits. */
    boolean isJoining();

    /** The member id with its generation or epoch. */
    MemberIdentity identity();

    /** Changes whenever partitions of this member may have gone to others, who may have committed later offsets. */
    int tenure();

    /** What a transactional producer sends with the offsets of this consumer. */
    ConsumerGroupMetadata metadata();
}
