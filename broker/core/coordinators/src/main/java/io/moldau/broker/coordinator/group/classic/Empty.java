package io.moldau.broker.coordinator.group.classic;

import io.moldau.broker.coordinator.group.common.Group;
import io.moldau.broker.coordinator.group.record.StoredGroup;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.message.OffsetCommitRequest;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The group has no members. It stays in memory until the log has this state and no client is about to join. */
final class Empty extends GroupState {

    private static final Logger LOG = LoggerFactory.getLogger(Empty.class);

    Empty(ClassicGroup group) {
        super(group);
    }

    @Override
    String name() {
        return Group.EMPTY;
    }

    @Override
    void begin() {
        store();
    }

    /** Writes to the log that the group has no members, unless the log has that already. */
    void store() {
        if (!isStored()) {
            group.store(Map.of(), error -> {
                if (error != ErrorCode.NONE) {
                    // The next sweep tries again. Until then a new coordinator would load members that have left, and
                    // expire them.
                    LOG.warn(
                            "{}: group {}: failed to store that it is empty: {}",
                            context.partition(),
                            LogSafe.safe(group.id()),
                            error);
                }
            });
        }
        maybeAdvance();
    }

    private boolean isStored() {
        StoredGroup stored = context.stored().group(group.id());
        int generation = group.generation().number();
        return generation == 0 || (stored != null && stored.generation() == generation && stored.isEmpty());
    }

    @Override
    void maybeAdvance() {
        if (group.pending().isEmpty() && isStored()) {
            group.unload();
        }
    }

    @Override
    void rebalance(String reason) {
        group.become(PreparingRebalance.first(group), reason);
    }

    @Override
    boolean hasRoomFor(@Nullable Member member) {
        return true;
    }

    /** The first member chooses the type of the group. */
    @Override
    boolean supports(JoinCall call) {
        return !call.request().protocolType().isEmpty() && !call.protocols().isEmpty();
    }

    /** Without members, any client may commit: one that assigns partitions to itself, or an administrator. */
    @Override
    ErrorCode commit(OffsetCommitRequest request, boolean inTransaction) {
        return request.generationIdOrMemberEpoch() < 0 ? ErrorCode.NONE : super.commit(request, inTransaction);
    }
}
