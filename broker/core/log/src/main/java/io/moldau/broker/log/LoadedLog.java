package io.moldau.broker.log;

import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentList;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A log as the loader found it on disk, checked and repaired.
 *
 * @param epochsChanged whether the epochs differ from their file
 * @param orderedStartOffset see {@link Log#orderedStartOffset}
 * @param highWatermark from the checkpoint, but not above the recovery point if the machine may have crashed: a crash
 *     can undo a truncation and bring the old records back
 * @param recoveryPoint everything below it is durable
 */
record LoadedLog(
        SegmentList segments,
        LeaderEpochs epochs,
        boolean epochsChanged,
        ProducerLog producers,
        Quarantine quarantine,
        long logStartOffset,
        long orderedStartOffset,
        long highWatermark,
        long recoveryPoint,
        @Nullable Uuid topicId,
        boolean isTiered) {

    /** A replicated log with these segments, and so far without epochs or topic id. */
    static LoadedLog of(
            LogContext context,
            List<Segment> segments,
            ProducerLog producers,
            long orderedStartOffset,
            long recoveryPoint) {
        var list = new SegmentList(segments);
        return new LoadedLog(
                list,
                new LeaderEpochs(List.of()),
                false,
                producers,
                new Quarantine(context),
                Math.max(orderedStartOffset, list.first().baseOffset()),
                orderedStartOffset,
                list.active().endOffset(),
                recoveryPoint,
                null,
                false);
    }
}
