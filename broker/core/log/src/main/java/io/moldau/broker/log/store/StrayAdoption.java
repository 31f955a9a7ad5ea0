package io.moldau.broker.log.store;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.LogLoader;
import io.moldau.broker.log.checkpoint.LastShutdown;
import io.moldau.broker.log.checkpoint.MalformedFileException;
import io.moldau.broker.log.checkpoint.PartitionMetadataFile;
import io.moldau.broker.log.checkpoint.StrayNote;
import io.moldau.broker.log.checkpoint.TierFile;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.recovery.LogSummary;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.wire.Uuid;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Puts a stray back in the place of its partition's log, and opens it. Blocks. */
final class StrayAdoption {

    private static final Pattern SEGMENT = Pattern.compile("0\\d{19}\\.log");
    private static final int OFFSET_DIGITS = 20;

    private StrayAdoption() {}

    /**
     * The rename is the last durable step, so a crash leaves a stray or a complete log.
     *
     * @param context of a partition that has no log
     */
    static Log adopt(LogContext context, String stray, Uuid topicId, TopicConfig config) throws IOException {
        Disk disk = context.disk();
        LogDir dir = context.dir();
        StrayNote note = note(disk, stray);
        List<Long> baseOffsets = disk.list(stray).stream()
                .filter(name -> SEGMENT.matcher(name).matches())
                .map(name -> Long.valueOf(name.substring(0, OFFSET_DIGITS)))
                .sorted()
                .toList();
        long start = note == null ? 0 : note.logStartOffset();
        LogSummary summary = disk.exists(stray + "/" + TierFile.NAME) ? LogSummary.read(disk, stray) : null;
        if (summary != null && summary.topicId() != null && !topicId.equals(summary.topicId())) {
            // The older records stay in the bucket, in the directory of the former id.
            TierFile.delete(disk, stray);
            start = Math.max(start, summary.startOffset());
        }
        dir.logStartOffsets().claim(context.partition(), topicId);
        dir.logStartOffsets().set(context.partition(), start);
        // Recovery cuts a log at the first damage or unexpected gap, so it reads the last segment only.
        dir.recoveryPoints()
                .set(context.partition(), baseOffsets.isEmpty() ? 0 : baseOffsets.get(baseOffsets.size() - 1));
        if (note == null || note.mayHaveGaps()) {
            dir.cleanerOffsets().set(context.partition(), start + 1);
        }
        dir.writeAll();
        PartitionMetadataFile.write(disk, stray, topicId);
        disk.rename(stray, context.directory());
        disk.syncDirectory("");
        disk.delete(context.directory() + "/" + StrayNote.NAME);
        return new LogLoader().open(context, config, LastShutdown.KILLED);
    }

    private static @Nullable StrayNote note(Disk disk, String stray) throws IOException {
        try {
            return StrayNote.read(disk, stray);
        } catch (MalformedFileException e) {
            return null; // the log then starts with its first segment
        }
    }
}
