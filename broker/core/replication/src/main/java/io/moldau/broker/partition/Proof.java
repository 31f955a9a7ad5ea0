package io.moldau.broker.partition;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.store.Disposal;
import io.moldau.broker.log.store.ReplicaStatus;
import io.moldau.config.TopicTiering;
import io.moldau.controller.cluster.Assignment;
import io.moldau.protocol.wire.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The rule by which a replica gives up records: on a user's stored order, or when the leader has shown the same
 * records. Otherwise the log is set aside, whole. Every removal of a log and every truncation asks here; retention and
 * compaction wait for {@link Log#mayRemoveRecords}. The methods change nothing, and run on the loop of the log.
 *
 * <p>That the store is this cluster's, and no older than this broker's disks, is established before: a topic is
 * {@link io.moldau.config.TopicConfig#isUnconfirmed unconfirmed} otherwise.
 */
final class Proof {

    private static final String UNCONFIRMED = "while the settings of the topic were unconfirmed";

    private Proof() {}

    /**
     * Whether the store still gives a replica to this broker. A request to remove it is then a late one, and may have
     * meant an earlier topic of the same name.
     */
    static boolean isWanted(TopicFacts topic, int partition, int brokerId) {
        Assignment assignment = topic.assignment(partition);
        return !topic.deleting() && assignment != null && assignment.target().contains(brokerId);
    }

    /**
     * What becomes of the log of a replica that is not {@link #isWanted wanted}; null if a {@link LogComparison} decides.
     *
     * @param log null if it could not be opened
     * @param leaderEpoch the partition's, as the controller states it; negative if it does not
     * @param hadRole whether the replica has led or followed since this broker started. A log has no id then only under
     *     a controller that sends none, and has served as the topic's
     */
    static @Nullable Disposal ofRemoval(@Nullable Log log, TopicFacts topic, int leaderEpoch, boolean hadRole) {
        if (log == null) {
            return Disposal.setAside("the controller removed the replica, and its log could not be opened");
        }
        Uuid id = log.topicId();
        if (topic.assignment(log.partition().partition()) == null) {
            return Disposal.setAside("the cluster has no such partition");
        } else if (id == null ? !hadRole : topic.id() == null) {
            return Disposal.setAside("the controller removed the replica, and the id of its topic is unknown");
        } else if (id != null && !id.equals(topic.id())) {
            return ofOtherTopic(log, topic.id());
        } else if (log.config().isUnconfirmed()) {
            return Disposal.setAside("the controller removed the replica " + UNCONFIRMED);
        } else if (topic.deleting()) {
            return Disposal.DELETE;
        } else if (leaderEpoch > log.epochs().latestEpoch()) {
            return log.sizeInBytes() == 0 ? Disposal.DELETE : null;
        }
        return Disposal.setAside("the replica was removed in leader epoch %d, but the log has reached epoch %d"
                .formatted(leaderEpoch, log.epochs().latestEpoch()));
    }

    /**
     * Whether a log has records of another topic than the assigned replica. A log without an id is taken for the
     * topic's, as in Kafka, unless the partition has only just been created.
     */
    static boolean isOfOtherTopic(Log log, AssignedReplica assigned) {
        if (assigned.topicId().equals(Uuid.ZERO)) {
            return false;
        }
        return log.topicId() == null
                ? assigned.replica() == ReplicaStatus.NEW && log.endOffset() > 0
                : !assigned.topicId().equals(log.topicId());
    }

    /** Another id does not prove that a topic was deleted: the metadata may have been lost (KAFKA-14190). */
    static Disposal ofOtherTopic(Log log, @Nullable Uuid currentId) {
        return Disposal.setAside("the log has the topic id %s, and the cluster's topic of this name has %s"
                .formatted(log.topicId() == null ? "none" : log.topicId(), currentId));
    }

    /** Whether a log knows a later leader than the controller does: the store has gone back in time. */
    static boolean isAhead(Log log, PartitionState assigned) {
        return assigned.leader() >= 0 && log.latestEpoch() > assigned.leaderEpoch();
    }

    /**
     * Why a follower must not truncate its log at an offset, or null if it may. Records below the high watermark are
     * acknowledged; those above it may be, since a replica learns and stores it late. Only leaders that all came from
     * the ISR show, by lacking a record, that it was not.
     *
     * @param uncomparedEnd the end of the records that the replica had at its start, until it agrees with a leader
     * @param uncleanEpoch see {@link PartitionState#uncleanEpoch}
     */
    static @Nullable String againstTruncation(Log log, long offset, long uncomparedEnd, int uncleanEpoch) {
        long from = Math.max(offset, log.localStartOffset());
        boolean unconfirmed = log.config().isUnconfirmed();
        if (from < log.highWatermark()) {
            return "the leader's log does not show the acknowledged records from offset %d to %d"
                    .formatted(from, log.highWatermark() - 1);
        } else if (from < Math.min(uncomparedEnd, log.endOffset()) && unconfirmed) {
            return "the leader lacked the records from offset " + from + " on " + UNCONFIRMED;
        } else if (from < Math.min(uncomparedEnd, log.endOffset()) && log.dir().wasAbsent()) {
            return "the leader was elected without this log, and lacks its records from offset " + from + " on";
        } else if (from < log.endOffset() && uncleanEpoch > log.epochs().epochFor(from)) {
            return "after an unclean election the leader lacks the records from offset %d to %d, which may be acknowledged"
                    .formatted(from, log.endOffset() - 1);
        }
        return null;
    }

    /**
     * Like {@link #againstTruncation}, where the leader is known to lack the records. A leader from the ISR that was
     * killed may run on an old copy of its files. Kafka's controller does not note that, so the records' own evidence counts
     * as well.
     *
     * @param restartEpoch see {@link PartitionState#restartEpoch}
     */
    static @Nullable String againstDivergence(
            Log log, long offset, long uncomparedEnd, int uncleanEpoch, int restartEpoch) {
        String objection = againstTruncation(log, offset, uncomparedEnd, uncleanEpoch);
        long from = Math.max(offset, log.localStartOffset());
        if (objection != null || from >= log.endOffset()) {
            return objection;
        } else if (log.showsAcknowledgement(from)) {
            return "the leader lacks the records from offset %d to %d, and their sequences show that some are acknowledged"
                    .formatted(from, log.endOffset() - 1);
        }
        int epoch = log.epochs().epochFor(from);
        return epoch >= 0 && restartEpoch > epoch
                ? "all in-sync replicas were killed, and the leader lacks the records from offset %d to %d: they were acknowledged with acks=all only if its files were changed meanwhile"
                        .formatted(from, log.endOffset() - 1)
                : null;
    }

    /** Why a follower must not drop its records, which all lie below the start of the leader's log; or null. */
    static @Nullable String againstRestart(Log log) {
        return log.config().isUnconfirmed() && log.sizeInBytes() > 0
                ? "the leader had deleted these records " + UNCONFIRMED
                : null;
    }

    /**
     * Why a tiered log that has missed an unclean election must not take its leader's start for an order; or null. A leader
     * with an empty log and no manifest starts at the oldest object that is left.
     */
    static @Nullable String againstStart(Log log, long start, int uncleanEpoch, long nowMs) {
        return uncleanEpoch > log.epochs().latestEpoch()
                        && log.localStartOffset() < Math.min(start, log.endOffset())
                        && (log.tier().isMarked()
                                || TopicTiering.of(log.config()).enabled())
                        && log.head().keepsRecordsBelow(start, log.config().retention(), nowMs)
                ? "after an unclean election the leader's log starts at offset " + start
                        + ", and the bucket may have lost the records before it"
                : null;
    }
}
