package io.moldau.broker.api.share;

import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ShareFetchRequest;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The partitions from which one member fetches on this broker. Owned by the loop of the connection that has opened it,
 * so that the member's requests find it without changing threads.
 *
 * <p>What changes the partitions waits in {@link #whenIdle} for the fetch that acquires records. Otherwise that fetch
 * could lock records after the member's have been released.
 */
final class ShareSession {
    /** The epoch of the fetch that opens a session. */
    static final int OPENING = 0;

    /** The epoch of the request that closes it. */
    static final int FINAL = -1;

    final ShareMember member;
    final Loop loop;

    private final ShareSessions all;
    private final Map<TopicIdPartition, ShareTarget> targets = new LinkedHashMap<>();
    private final Queue<Runnable> waiting = new ArrayDeque<>(0);

    /** The values of {@link #targets}; replaced at each change. */
    private List<ShareTarget> listed = List.of();

    /** Present while the session is busy: asks what keeps it so to end soon. */
    private @Nullable Runnable hurry;

    private Runnable leaveConnection = () -> {};
    private int epoch = 1;
    private int turn;
    private boolean ended;
    private boolean released;

    ShareSession(ShareMember member, Loop loop, ShareSessions all) {
        this.member = member;
        this.loop = loop;
        this.all = all;
    }

    /** Ends the session with the connection of this request, which has the session's loop. */
    void bindTo(Request request) {
        leaveConnection = request.onConnectionEnd(() -> {
            if (!ended) {
                all.countEviction();
                close(() -> {});
            }
        });
    }

    /**
     * Admits a request that continues or closes the session.
     *
     * @throws ApiException if the session has ended, or expects another epoch
     */
    void admit(int requested) {
        if (ended) {
            throw new ApiException(ErrorCode.SHARE_SESSION_NOT_FOUND);
        } else if (requested == epoch) {
            epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
        } else if (requested != FINAL) {
            throw new ApiException(
                    ErrorCode.INVALID_SHARE_SESSION_EPOCH,
                    "the share session expects epoch " + epoch + ", not " + requested);
        }
    }

    /**
     * Adds and removes partitions; only while idle. The member keeps its locks in those that it removes.
     *
     * @throws ApiException if the broker has no room for the new partitions
     */
    void update(ShareFetchRequest request) {
        int before = targets.size();
        Set<TopicIdPartition> added = new LinkedHashSet<>();
        for (ShareFetchRequest.FetchTopic topic : request.topics()) {
            for (ShareFetchRequest.FetchPartition partition : topic.partitions()) {
                var id = new TopicIdPartition(topic.topicId(), partition.partitionIndex());
                if (!targets.containsKey(id)) {
                    added.add(id);
                }
            }
        }
        if (ended || (added.isEmpty() && request.forgottenTopicsData().isEmpty())) {
            return;
        }
        all.requireRoomFor(added.size());
        added.forEach(id -> targets.put(id, new ShareTarget(id)));
        for (ShareFetchRequest.ForgottenTopic topic : request.forgottenTopicsData()) {
            for (int partition : topic.partitions()) {
                ShareTarget target = targets.remove(new TopicIdPartition(topic.topicId(), partition));
                ShareTarget.Source source = target == null ? null : target.source;
                if (source != null) {
                    source.shard.loop().run(source.attachment::detach);
                }
            }
        }
        all.countPartitions(targets.size() - before);
        listed = List.copyOf(targets.values());
    }

    /** The partitions at this moment. */
    List<ShareTarget> targets() {
        return listed;
    }

    /** Whether the session is open, and has not changed since {@link #targets} returned this list. */
    @SuppressWarnings("ReferenceEquality")
    boolean stillHas(List<ShareTarget> earlier) {
        return !ended && earlier == listed;
    }

    /** Which of so many partitions comes first in the next fetch. */
    int nextTurn(int count) {
        turn = turn % count + 1;
        return turn - 1;
    }

    /** Whether its end has released all records of the member. */
    boolean hasReleased() {
        return released;
    }

    /** Makes the session busy until {@link #becomeIdle}; {@code hurry} may run several times. */
    void becomeBusy(Runnable hurry) {
        this.hurry = hurry;
        if (!waiting.isEmpty()) {
            hurry.run();
        }
    }

    void becomeIdle() {
        hurry = null;
        while (hurry == null && !waiting.isEmpty()) {
            waiting.remove().run();
        }
    }

    /** Runs a step, which must not throw, now or after the fetch under way; that one then waits for no records. */
    void whenIdle(Runnable step) {
        if (hurry == null) {
            step.run();
        } else {
            waiting.add(step);
            hurry.run();
        }
    }

    /** Ends the session and releases the member's records; {@code done} runs when that is stored or has failed. */
    void close(Runnable done) {
        end(true, done);
    }

    /** Ends the session, and leaves the member its locks; {@code done} runs when no fetch of it can take more. */
    void abandon(Runnable done) {
        end(false, done);
    }

    private void end(boolean releases, Runnable done) {
        if (ended) {
            whenIdle(done);
            return;
        }
        ended = true;
        leaveConnection.run();
        whenIdle(() -> {
            released = releases;
            all.countPartitions(-targets.size());
            List<ShareTarget> last = listed;
            targets.clear();
            listed = List.of();
            Gather.<ShareTarget, Boolean>each(loop, last, this::leave, left -> {
                // Not before: the member's next session must find this one, and acquire nothing ahead of the release.
                all.remove(this);
                done.run();
            });
        });
    }

    private void leave(ShareTarget target, Consumer<Boolean> done) {
        ShareTarget.Source source = target.source;
        if (source == null) {
            done.accept(true);
            return;
        }
        boolean releases = released;
        source.shard.loop().run(() -> {
            source.attachment.detach();
            if (releases) {
                source.shard.releaseAll(member.keyOf(target.id), member.id(), () -> done.accept(true));
            } else {
                done.accept(true);
            }
        });
    }
}
