package io.moldau.broker.log;

import io.moldau.broker.log.checkpoint.AbortCountsFile;
import io.moldau.broker.log.checkpoint.AbortCountsFile.Count;
import io.moldau.broker.log.checkpoint.MalformedFileException;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.disk.Packer;
import io.moldau.broker.log.disk.Unpacker;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentList;
import io.moldau.broker.log.segment.TransactionIndex;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link AbortCountsFile} of a log, by which a start finds the indexes of aborted transactions that are
 * missing or short without reading a segment. Owned by the log.
 */
final class AbortCounts {
    private static final Logger LOG = LoggerFactory.getLogger(AbortCounts.class);

    /** The count of an index that is known to be wrong: no file matches it. */
    private static final long INCOMPLETE = Long.MAX_VALUE;

    private final LogContext context;
    private boolean exists;
    private List<Count> stored = List.of();

    /** Of a log without the file. */
    AbortCounts(LogContext context) {
        this.context = context;
    }

    /** Reads the file, if it is among the files of the partition. Blocks. */
    AbortCounts(LogContext context, Set<String> files) throws IOException {
        this.context = context;
        this.exists = files.contains(AbortCountsFile.NAME);
        try {
            if (exists) {
                stored = AbortCountsFile.read(context.disk(), context.directory());
            }
        } catch (MalformedFileException e) {
            LOG.warn("The counts of aborted transactions of {} are damaged: {}", context.partition(), e.getMessage());
        }
    }

    /** Whether the log is known to have had transactions. */
    boolean showTransactions(SegmentList segments) {
        return exists
                || segments.all().stream()
                        .anyMatch(segment -> segment.transactions().entries() > 0);
    }

    /**
     * Marks the indexes that differ from their counts as incomplete.
     *
     * @return the segments whose indexes no count confirms or refutes, oldest first
     */
    List<Segment> check(SegmentList segments) {
        Map<Long, Count> counts = new HashMap<>();
        stored.forEach(count -> counts.put(count.baseOffset(), count));
        var uncounted = new ArrayList<Segment>();
        for (Segment segment : segments.all()) {
            TransactionIndex index = segment.transactions();
            if (!index.isComplete() || segment.sizeInBytes() == 0) {
                continue;
            }
            Count count = counts.get(segment.baseOffset());
            if (count == null || count.segmentBytes() != segment.sizeInBytes()) {
                uncounted.add(segment);
            } else if (count.entries() != index.entries()) {
                LOG.warn("Aborted transactions of {} are missing and will be collected again", segment);
                index.markIncomplete();
            }
        }
        return uncounted;
    }

    /** Writes the counts if they have changed. */
    void save(SegmentList segments) throws IOException {
        List<Count> counts = segments.all().stream()
                .filter(segment -> segment.sizeInBytes() > 0)
                .map(segment -> new Count(
                        segment.baseOffset(),
                        segment.sizeInBytes(),
                        segment.transactions().isComplete()
                                ? segment.transactions().entries()
                                : INCOMPLETE))
                .toList();
        if (!counts.equals(stored)) {
            AbortCountsFile.writeLazily(context.disk(), context.directory(), counts);
            exists = true;
            stored = counts;
        }
    }

    void pack(Packer out) {
        out.put(exists);
        out.putAll(stored, count -> {
            out.put(count.baseOffset());
            out.put(count.segmentBytes());
            out.put(count.entries());
        });
    }

    void unpack(Unpacker in) {
        exists = in.nextFlag();
        stored = in.nextAll(() -> new Count(in.nextLong(), in.nextInt(), in.nextLong()));
    }
}
