package io.moldau.broker.log.clean;

import io.moldau.broker.jobs.Attempt;
import io.moldau.broker.jobs.Cancellation;
import io.moldau.broker.jobs.Job;
import io.moldau.broker.jobs.JobKind;
import io.moldau.broker.jobs.Task;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentList;
import org.jspecify.annotations.Nullable;

/** The job of one cleaning, with a task for each of its two passes. Owned by the cleaning. */
final class CleaningJob {
    private final Job job;
    private final Task rewrite;
    private Attempt pass;

    CleaningJob(LogContext context, SegmentList segments, CleanableRange range, Runnable onCancelled) {
        this.job = context.services()
                .jobs()
                .start(
                        JobKind.COMPACTION,
                        context.partition().toString(),
                        context.loop(),
                        Cancellation.by(onCancelled));
        this.pass = job.startTask(
                "find the last offset of each key", bytes(segments, range.startOffset(), range.endOffset()));
        this.rewrite = job.addTask("rewrite the segments", bytes(segments, 0, range.endOffset()));
    }

    private static long bytes(SegmentList segments, long startOffset, long endOffset) {
        return segments.all().stream()
                .filter(segment -> segment.endOffset() > startOffset && segment.baseOffset() < endOffset)
                .mapToLong(Segment::sizeInBytes)
                .sum();
    }

    void onRead(long bytes) {
        pass.advanceBy(bytes);
    }

    void startRewrite() {
        pass.succeed();
        pass = rewrite.start(pass.brokerId());
    }

    void succeed(long bytesBefore, long bytesAfter) {
        pass.succeed();
        job.succeed(bytesBefore + " bytes became " + bytesAfter);
    }

    /** Ends the job after an error, or after an abort if there is none. */
    void stop(@Nullable Throwable error) {
        if (error == null) {
            job.cancel("the log was truncated or closed, or is no longer compacted");
        } else {
            job.fail(String.valueOf(error.getMessage()));
        }
    }
}
