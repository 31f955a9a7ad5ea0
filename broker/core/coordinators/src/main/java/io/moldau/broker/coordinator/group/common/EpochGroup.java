package io.moldau.broker.coordinator.group.common;

import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.LogSafe;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A group whose coordinator assigns, and whose epoch rises when members, subscriptions or topics change. It is in memory
 * while it has members. Each change is a write to the log, which throws {@link ApiException} if the log refuses it, and
 * leaves a state from which the next heartbeat continues. Owned by the partition's loop.
 */
public abstract class EpochGroup implements Group {
    protected final String id;
    protected final ShardContext context;
    protected final GroupLog log;
    protected final Liveness liveness;
    protected final Logger logger = LoggerFactory.getLogger(getClass());
    private final Groups groups;
    private final GroupMetric rebalances;

    @SuppressWarnings("this-escape") // a session expires only in a later task of the loop
    protected EpochGroup(String id, ShardContext context, Groups groups, GroupMetric rebalances) {
        this.id = id;
        this.context = context;
        this.groups = groups;
        this.rebalances = rebalances;
        this.log = new GroupLog(context.journal());
        this.liveness = new Liveness(context, this::onExpired);
    }

    /** A new list of these records and the one that stores the next epoch. */
    protected abstract List<GroupRecord> withNextEpoch(List<GroupRecord> records);

    /** Removes members, given by id with the reason. Those whose removal the log refuses expire again. */
    protected abstract void onExpired(Map<String, String> expired);

    /** Runs when members have been removed, before an empty group leaves the memory. */
    protected abstract void onRemoved();

    public static ApiException unknownMember() {
        return new ApiException(ErrorCode.UNKNOWN_MEMBER_ID, "the group has no such member");
    }

    public final GroupLog log() {
        return log;
    }

    /** Appends records that make the targets out of date, in one batch with the next epoch. */
    public final void raiseEpoch(List<GroupRecord> records, String reason) {
        appendEpoch(withNextEpoch(records), reason);
    }

    private void appendEpoch(List<GroupRecord> batch, String reason) {
        log.append(batch);
        context.metrics().increment(rebalances);
        logger.info("{} epoch {}: {}", this, epoch(), reason);
    }

    /**
     * Removes members, given by id with the reason, in one batch with the next epoch.
     *
     * @param last follows the epoch in that batch
     */
    protected final void remove(Map<String, String> leaving, List<GroupRecord> tombstones, List<GroupRecord> last) {
        List<GroupRecord> batch = withNextEpoch(tombstones);
        batch.addAll(last);
        String reasons = leaving.entrySet().stream()
                .map(member -> "member " + LogSafe.safe(member.getKey()) + ": " + member.getValue())
                .collect(Collectors.joining("; "));
        appendEpoch(batch, "removes " + reasons);
        leaving.keySet().forEach(liveness::forget);
        onRemoved();
        unloadIfEmpty();
    }

    public final void unloadIfEmpty() {
        if (isEmpty()) {
            unload();
        }
    }

    /** Takes the group out of the memory; its records stay. */
    public final void unload() {
        end(ErrorCode.NONE);
        groups.remove(id, this);
    }

    /** No request is parked but in the journal, which answers it. */
    @Override
    public void end(ErrorCode reason) {
        liveness.stop();
    }
}
