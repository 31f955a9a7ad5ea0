package io.moldau.broker.log.clean;

import io.moldau.broker.log.producer.LastBatch;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentDraft;
import io.moldau.config.TopicConfig;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The log that a cleaning works on. All methods run on the partition's loop. */
public interface CleaningTarget {

    /** The last batch of each producer, by producer id; a copy. */
    Map<Long, LastBatch> lastBatches();

    /**
     * Replaces segments of the log with their cleaned copy.
     *
     * @param removedAtEnd the offsets of the batches that the cleaning has removed after the copy's last one
     */
    void replace(List<Segment> oldSegments, SegmentDraft draft, OffsetRange removedAtEnd, TopicConfig.Segments limits)
            throws IOException;

    /** The cleaning has succeeded: every segment below {@code offset} is clean, and durable. */
    void cleanedUpTo(long offset);

    /** The log cannot be cleaned any further: it has records that cannot be read, and must not lose them. */
    void damaged(String reason);

    /** The log cannot be cleaned before a restart: it has records of a codec that this process cannot load. */
    void lacksCodec(String reason);

    /** The cleaning has ended, successfully or not. */
    void ended();

    /** An operator has cancelled the job: the log has to abort the cleaning. */
    void cancelled();
}
