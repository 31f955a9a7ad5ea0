package io.moldau.broker.api.fetch;

import io.moldau.broker.security.acl.Access;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.FetchSessionEpoch;
import io.moldau.protocol.message.FetchRequest;
import io.moldau.protocol.message.FetchRequest.FetchPartition;
import io.moldau.protocol.message.FetchRequest.FetchTopic;
import io.moldau.protocol.message.FetchRequest.ForgottenTopic;
import io.moldau.protocol.security.Principal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The partitions that a fetch reads: those of its session (KIP-227), or those that the request names.
 *
 * @param error why there is nothing to read, or NONE
 * @param session the partitions to read, and where the results are kept; null with an error
 * @param onlyChanged whether the response omits unchanged partitions
 */
record FetchPlan(ErrorCode error, @Nullable FetchSession session, boolean onlyChanged) {

    /**
     * Reads the request, and opens, continues or ends a session; on the sessions' loop.
     *
     * @param client can neither continue nor end the session of another principal
     * @param ofReplica whether the client is a follower
     */
    static FetchPlan of(
            FetchSessionCacheShard sessions, int version, Principal client, boolean ofReplica, FetchRequest body) {
        boolean usesTopicIds = version >= FetchTopic.TOPIC_ID_SINCE;
        List<FetchTarget> named = targets(body, usesTopicIds);
        FetchSession found = sessions.find(body.sessionId());
        FetchSession session = found != null && found.owner().equals(client) ? found : null;
        if (session != null
                && (body.sessionEpoch() == FetchSessionEpoch.FINAL || body.sessionEpoch() == FetchSessionEpoch.FULL)) {
            sessions.close(session.id());
        }
        if (body.sessionEpoch() == FetchSessionEpoch.FINAL) {
            return new FetchPlan(ErrorCode.NONE, sessions.openOnce(client, usesTopicIds, ofReplica, named), false);
        }
        if (body.sessionEpoch() == FetchSessionEpoch.FULL) {
            return new FetchPlan(ErrorCode.NONE, sessions.open(client, usesTopicIds, ofReplica, named), false);
        }
        if (session == null || session.isOfReplica() != ofReplica) {
            return failed(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
        }
        if (session.nextEpoch() != body.sessionEpoch() || session.isBusy()) {
            return failed(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
        }
        if (session.usesTopicIds() != usesTopicIds) {
            return failed(ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR);
        }
        return sessions.advance(session, named, forgotten(body, usesTopicIds))
                ? new FetchPlan(ErrorCode.NONE, session, true)
                : failed(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
    }

    /** The partitions on which a consumer's fetch will need a permission; changes no session. On the sessions' loop. */
    static Set<FetchTarget.Key> toAuthorize(
            FetchSessionCacheShard sessions, int version, Principal client, Access access, FetchRequest body) {
        boolean usesTopicIds = version >= FetchTopic.TOPIC_ID_SINCE;
        Set<FetchTarget.Key> keys = new LinkedHashSet<>();
        FetchSession session = sessions.find(body.sessionId());
        if (session != null
                && session.owner().equals(client)
                && session.nextEpoch() == body.sessionEpoch()
                && !session.isBusy()) {
            session.toAuthorize(access).forEach(target -> keys.add(target.key()));
            forgotten(body, usesTopicIds).forEach(keys::remove);
        }
        targets(body, usesTopicIds).forEach(target -> keys.add(target.key()));
        return keys;
    }

    private static FetchPlan failed(ErrorCode error) {
        return new FetchPlan(error, null, false);
    }

    private static List<FetchTarget> targets(FetchRequest body, boolean usesTopicIds) {
        Map<FetchTarget.Key, FetchTarget> targets = new LinkedHashMap<>();
        for (FetchTopic topic : body.topics()) {
            for (FetchPartition partition : topic.partitions()) {
                FetchTarget.Key key = usesTopicIds
                        ? FetchTarget.Key.identified(topic.topicId(), partition.partition())
                        : FetchTarget.Key.named(topic.topic(), partition.partition());
                targets.put(
                        key,
                        new FetchTarget(key)
                                .at(
                                        partition.currentLeaderEpoch(),
                                        partition.fetchOffset(),
                                        partition.lastFetchedEpoch(),
                                        partition.logStartOffset(),
                                        partition.partitionMaxBytes())
                                .after(partition.lastChecksum()));
            }
        }
        return new ArrayList<>(targets.values());
    }

    private static List<FetchTarget.Key> forgotten(FetchRequest body, boolean usesTopicIds) {
        List<FetchTarget.Key> keys = new ArrayList<>();
        for (ForgottenTopic topic : body.forgottenTopicsData()) {
            for (int partition : topic.partitions()) {
                keys.add(
                        usesTopicIds
                                ? FetchTarget.Key.identified(topic.topicId(), partition)
                                : FetchTarget.Key.named(topic.topic(), partition));
            }
        }
        return keys;
    }
}
