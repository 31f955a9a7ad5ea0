package io.moldau.consumer.group;

import io.moldau.consumer.assignor.Assignor;
import io.moldau.consumer.assignor.Member;
import io.moldau.consumer.assignor.OwnedPartitions;
import io.moldau.consumer.assignor.Subscription;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.JoinGroupResponse.JoinGroupResponseMember;
import io.moldau.protocol.message.SyncGroupRequest.SyncGroupRequestAssignment;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.ClusterMetadata;
import io.moldau.protocol.transport.client.ClusterMetadata.Topic;
import io.moldau.protocol.wire.InvalidFrameException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The duties of a group's leader: assigns the partitions of all subscribed topics to the members, and watches these
 * topics, as the group has to rebalance when their partitions change. On the loop only.
 */
final class GroupLeader {

    private static final Logger LOG = LoggerFactory.getLogger(GroupLeader.class);

    private final ClusterClient client;
    private final Runnable onTopicsChanged;

    /** The group's topics; null while another member leads. */
    private @Nullable Set<String> topics;

    /** How many partitions the topics had at the last assignment. */
    private Map<String, Integer> assignedCounts = Map.of();

    /** Waits for the metadata of all topics; null if there is nothing to do. */
    private @Nullable Runnable pendingAssignment;

    /** Begins as a member that does not lead. */
    GroupLeader(ClusterClient client, Runnable onTopicsChanged) {
        this.client = client;
        this.onTopicsChanged = onTopicsChanged;
        client.onMetadata(metadata -> onMetadata());
    }

    /**
     * Assigns partitions once all topics are known; {@code done} receives the assignments for the SyncGroup request.
     */
    void assign(
            Assignor assignor, List<JoinGroupResponseMember> joined, Consumer<List<SyncGroupRequestAssignment>> done) {
        List<Member> members = joined.stream().map(GroupLeader::member).sorted().toList();
        watch(members);
        pendingAssignment = () -> {
            assignedCounts = partitionCounts();
            List<SyncGroupRequestAssignment> assignments = new ArrayList<>();
            assignor.assign(assignedCounts, members)
                    .forEach((id, partitions) ->
                            assignments.add(new SyncGroupRequestAssignment(id, GroupProtocol.write(partitions))));
            done.accept(assignments);
        };
        onMetadata();
    }

    /** Leads a group that keeps its assignment (KIP-814). */
    void keepAssignment(List<JoinGroupResponseMember> joined) {
        watch(joined.stream().map(GroupLeader::member).toList());
        pendingAssignment = () -> assignedCounts = partitionCounts();
        onMetadata();
    }

    /** Another member leads, or the generation is over. */
    void stop() {
        topics = null;
        pendingAssignment = null;
    }

    private static Member member(JoinGroupResponseMember joined) {
        Subscription subscription;
        try {
            subscription = GroupProtocol.readSubscription(joined.metadata());
        } catch (InvalidFrameException e) {
            LOG.warn("member {} sent an invalid subscription and is assigned nothing", joined.memberId());
            subscription =
                    new Subscription(Set.of(), new OwnedPartitions(OwnedPartitions.NO_GENERATION, List.of()), null);
        }
        return new Member(joined.memberId(), joined.groupInstanceId(), subscription);
    }

    private void watch(List<Member> members) {
        Set<String> subscribed = new TreeSet<>();
        members.forEach(member -> subscribed.addAll(member.subscription().topics()));
        topics = subscribed;
        client.addTopics(subscribed);
    }

    private void onMetadata() {
        ClusterMetadata metadata = client.metadata();
        if (topics == null || !metadata.covers(topics)) {
            return;
        }
        Runnable pending = pendingAssignment;
        pendingAssignment = null;
        if (pending != null) {
            pending.run();
        } else if (!partitionCounts().equals(assignedCounts)) {
            onTopicsChanged.run();
        }
        if (topics != null && topics.stream().anyMatch(name -> mayAppear(metadata.topic(name)))) {
            client.refreshMetadata();
        }
    }

    /** Whether a topic without usable metadata is being created, or may be soon. */
    private static boolean mayAppear(@Nullable Topic topic) {
        return topic != null && topic.error() != ErrorCode.NONE && topic.error().isRetriable();
    }

    private Map<String, Integer> partitionCounts() {
        Map<String, Integer> counts = new TreeMap<>();
        for (String name : topics == null ? Set.<String>of() : topics) {
            Topic topic = client.metadata().topic(name);
            Integer before = assignedCounts.get(name);
            if (topic != null && topic.error() == ErrorCode.NONE) {
                counts.put(name, topic.partitions().size());
            } else if (topic != null && topic.error() == ErrorCode.LEADER_NOT_AVAILABLE && before != null) {
                // A topic without a leader keeps its partitions.
                counts.put(name, before);
            }
        }
        return counts;
    }
}
