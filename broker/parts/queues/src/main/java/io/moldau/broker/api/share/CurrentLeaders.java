package io.moldau.broker.api.share;

import io.moldau.broker.api.LeaderHints;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.protocol.api.ErrorCode;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/** {@link LeaderHints} for responses that have a leader in each partition. Used by one thread, for one response. */
final class CurrentLeaders {
    private final MetadataImage image;
    private final LeaderHints hints;

    CurrentLeaders(MetadataImage image, String listener) {
        this.image = image;
        this.hints = new LeaderHints(image, listener, true);
    }

    /** The leader and its epoch: −1 if the error calls for them and they are unknown, 0 beside any other error. */
    <T> T of(TopicIdPartition id, ErrorCode error, BiFunction<Integer, Integer, T> form) {
        if (error != ErrorCode.NOT_LEADER_OR_FOLLOWER && error != ErrorCode.FENCED_LEADER_EPOCH) {
            return form.apply(0, 0);
        }
        return hints.forError(error, image.nameOf(id.topicId()), id.partition())
                .map(known -> form.apply(known.leader(), known.leaderEpoch()))
                .orElseGet(() -> form.apply(-1, -1));
    }

    <T> List<T> nodes(Function<LeaderHints.Node, T> form) {
        return hints.nodes(form);
    }
}
