package io.moldau.broker.coordinator.group.classic;

import io.moldau.broker.coordinator.group.common.ShardContext;
import io.moldau.protocol.runtime.Loop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The members that have received a generation and have not sent SyncGroup yet. The rebalance timeout applies to them.
 */
final class PendingSyncs {

    private final ShardContext context;
    private final Consumer<List<String>> onTimeout;
    private final Set<String> memberIds = new LinkedHashSet<>();
    private Loop.@Nullable Timer timer;

    /** @param onTimeout receives the ids of the members that are late */
    PendingSyncs(ShardContext context, Consumer<List<String>> onTimeout) {
        this.context = context;
        this.onTimeout = onTimeout;
    }

    void start(Members members) {
        members.all().forEach(member -> memberIds.add(member.id()));
        timer = context.loop().schedule(members.rebalanceTimeoutMs(), () -> onTimeout.accept(List.copyOf(memberIds)));
    }

    /** The member has sent SyncGroup, or has left. */
    void remove(String memberId) {
        if (memberIds.remove(memberId) && memberIds.isEmpty()) {
            clear();
        }
    }

    /** A static member has restarted and has another id. */
    void rename(String formerId, String memberId) {
        if (memberIds.remove(formerId)) {
            memberIds.add(memberId);
        }
    }

    void clear() {
        memberIds.clear();
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
