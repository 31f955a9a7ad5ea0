package io.moldau.broker.partition;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.producer.ActiveProducer;
import io.moldau.config.TopicTiering;
import java.util.List;

/**
 * Whether a tiered replica may lead with the log that it has. An empty or old log would use the offsets of the bucket's
 * records again. A replica that has followed a leader since its log was opened, and is elected from the ISR, leads at
 * once. Owned by the partition's loop.
 */
public final class EmptyLogGuard {
    /** What is known of the partition of an empty log. */
    public enum Past {
        UNKNOWN,
        /** It has never had a record. */
        UNWRITTEN,
        /** Other replicas have had records, or may have. */
        WRITTEN
    }

    private final Log log;
    private Past past = Past.UNKNOWN;

    /** Whether the log has come from the disk, and has neither led nor agreed with a leader since. */
    private boolean fromDisk;

    /** Whether something shows that the log of the awaited leadership may be short. */
    private boolean doubtful;

    /** Kept here, because the directory forgets it once the broker has registered. */
    private final boolean lostWrites;

    private boolean leadsFromDisk;
    private boolean unchecked;
    private boolean adopted;
    private long ownFrom = Long.MAX_VALUE;

    EmptyLogGuard(Log log, boolean lostWrites) {
        this.log = log;
        this.fromDisk = log.endOffset() > 0;
        this.lostWrites = lostWrites;
    }

    public Past past() {
        return log.endOffset() > 0 ? Past.WRITTEN : past;
    }

    /** Notes that the partition has never had a record, unless something has shown otherwise. */
    public void presumeUnwritten() {
        if (past == Past.UNKNOWN) {
            past = Past.UNWRITTEN;
        }
    }

    /** Notes where the log of a leader ends: this replica's own, or that of the leader which it follows. */
    void onLeaderAt(long offset) {
        past = offset == 0 ? Past.UNWRITTEN : Past.WRITTEN;
        fromDisk = false;
    }

    /** Whether the log is empty although the partition may not be: its offsets mean nothing to a consumer. */
    boolean isBlank() {
        return log.endOffset() == 0 && past != Past.UNWRITTEN && isTiered();
    }

    /**
     * Whether the replica has to ask the bucket before it takes this leadership.
     *
     * @param leads whether it leads already
     * @param hasBucket whether the broker has one
     */
    boolean needsBucket(PartitionState assigned, boolean leads, boolean hasBucket) {
        if (leads && !(unchecked && assigned.unclean())) {
            return false;
        }
        unchecked = false;
        if (!leads) {
            ownFrom = Long.MAX_VALUE;
        }
        adopted = false;
        leadsFromDisk = fromDisk;
        doubtful = assigned.unclean()
                || (fromDisk
                        && (lostWrites || log.dir().wasAbsent() || log.config().isUnconfirmed()));
        if (!isKnownInBucket()) {
            // The topic may have been tiered, and its records not be back on the disks.
            boolean isNamed = log.config().settings().isSet(TopicTiering.ENABLE);
            doubtful = log.endOffset() > 0 ? doubtful && isNamed : doubtful || (past != Past.UNWRITTEN && hasBucket);
            return doubtful && !log.config().compaction().enabled();
        } else if (doubtful) {
            past = Past.WRITTEN;
        }
        return doubtful || fromDisk || isBlank() || !strandedTransactions().isEmpty();
    }

    /** Whether the settings or the log's directory say that the partition uses the bucket. */
    public boolean isKnownInBucket() {
        return isTiered() || log.tier().isMarked();
    }

    /** Whether the awaited leadership waits for the bucket without a limit. Otherwise the look is a precaution. */
    public boolean insists() {
        return log.config().settings().getBoolean(TopicTiering.LEADER_WAITS) && mayBeShort();
    }

    /** Whether something shows that the log of the awaited leadership may lack records. */
    public boolean mayBeShort() {
        return doubtful || isBlank() || !strandedTransactions().isEmpty();
    }

    /** Notes that the bucket has records beyond the log's. */
    public void doubt() {
        doubtful = true;
    }

    /** Whether the replica leads with the log of its start, which an earlier run may have written without the bucket. */
    public boolean leadsFromDisk() {
        return leadsFromDisk;
    }

    /** Whether the replica leads without an answer of the bucket. */
    public boolean isUnchecked() {
        return unchecked;
    }

    public void setUnchecked(boolean value) {
        unchecked = value;
    }

    /** Notes that the replica begins to lead without an answer of the bucket. */
    public void leadUnchecked() {
        unchecked = true;
        ownFrom = Math.min(ownFrom, log.endOffset());
    }

    /**
     * The offset from which this leader has written the log without the bucket, which cannot have these records even if
     * it has their offsets and epoch; {@link Long#MAX_VALUE} if there is none.
     */
    public long ownFrom() {
        return ownFrom;
    }

    /** Notes that the manifest agrees with the log, so that uploads may begin. */
    public void onClaimed() {
        ownFrom = Long.MAX_VALUE;
    }

    /** Notes that a log without batches continues at the bucket's end: all records below it are the bucket's. */
    public void onSkip() {
        ownFrom = Long.MAX_VALUE;
    }

    /** Whether an operator has chosen this leader's log, which therefore wins over the bucket. */
    public boolean isAdopted() {
        return adopted;
    }

    public void setAdopted(boolean value) {
        adopted = value;
    }

    /**
     * The producers with an open transaction that begins below the segments. An upload has only decided transactions, so
     * the markers of these are lost.
     */
    public List<ActiveProducer> strandedTransactions() {
        if (!log.tier().hasRemoteRecords()) {
            return List.of();
        }
        return log.producers().describe().stream()
                .filter(each -> each.txnFirstOffset() >= 0 && each.txnFirstOffset() < log.localStartOffset())
                .toList();
    }

    /** Whether the topic's settings have given up what the bucket has, or leave no way to read it. */
    boolean isWaived() {
        TopicTiering tiering = TopicTiering.of(log.config());
        return (!tiering.enabled() && tiering.deleteOnDisable())
                || (log.tier().remote() == null && (!tiering.enabled() || !insists()));
    }

    private boolean isTiered() {
        return TopicTiering.of(log.config()).enabled();
    }
}
