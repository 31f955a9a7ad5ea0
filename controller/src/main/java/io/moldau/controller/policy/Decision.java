package io.moldau.controller.policy;

import io.moldau.controller.cluster.ClusterChange;
import io.moldau.controller.cluster.ClusterDelta;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.store.StoreOp;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of handling an event: the writes to the store, the changes of the image once these are committed, and the
 * answer.
 *
 * @param ops in an order such that any prefix of them leaves the store in a state that a new controller can complete
 * @param leftovers obsolete nodes, deleted after {@code ops}, each in a transaction of its own: another
 *     broker may have deleted it before
 * @param answer for the sender of the event
 */
public record Decision<R>(List<StoreOp> ops, List<ClusterChange> changes, List<String> leftovers, R answer) {

    public Decision {
        ops = List.copyOf(ops);
        changes = List.copyOf(changes);
        leftovers = List.copyOf(leftovers);
    }

    /** Writes and changes nothing. */
    public static <R> Decision<R> none(R answer) {
        return new Decision<>(List.of(), List.of(), List.of(), answer);
    }

    /** Collects a decision piece by piece. */
    static final class Builder {
        private final List<StoreOp> ops = new ArrayList<>();
        private final List<ClusterChange> changes = new ArrayList<>();
        private final List<String> leftovers = new ArrayList<>();

        Builder write(StoreOp op) {
            ops.add(op);
            return this;
        }

        Builder change(ClusterChange change) {
            changes.add(change);
            return this;
        }

        /** Deletes a node that other brokers or tools may delete as well. */
        Builder discard(String path) {
            leftovers.add(path);
            return this;
        }

        /** The image with the changes collected so far. */
        ClusterImage appliedTo(ClusterImage image) {
            return ClusterDelta.on(image, changes).apply(image);
        }

        <R> Decision<R> answer(R answer) {
            return new Decision<>(ops, changes, leftovers, answer);
        }
    }
}
