package io.moldau.broker.partition;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.producer.ActiveProducer;
import io.moldau.config.TopicTiering;
import java.util.List;

/**
 * Whether a tiered replica may lead with the log that it has. An empty log may stand in for a lost disk, and would then
 * use the offsets of the bucket's records again. Owned by the partition's loop.
 */
public final class Continuity {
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

    Continuity(Log log) {
        this.log = log;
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
    }

    /** Whether the log is empty although the partition may not be: its offsets mean nothing to a consumer. */
    boolean isBlank() {
        return log.endOffset() == 0 && past != Past.UNWRITTEN && isTiered();
    }

    /** Whether the replica has to read the bucket before it takes this leadership. */
    boolean needsBucket(PartitionState assigned) {
        if (assigned.unclean() && log.sizeInBytes() == 0 && isTiered()) {
            past = Past.WRITTEN;
            return true;
        }
        return isBlank() || !strandedTransactions().isEmpty();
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
        return !tiering.enabled() && (tiering.deleteOnDisable() || log.tier().remote() == null);
    }

    private boolean isTiered() {
        return TopicTiering.of(log.config()).enabled();
    }
}
