package io.moldau.broker.log;

import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.disk.OpenLogs;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.SegmentList;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Decides how long a log's files stay open: while it is used and has a place in {@link OpenLogs}. Owned by the log. */
final class OpenFiles {
    private final LogContext context;
    private final SegmentList segments;
    private final BatchCursor cursor;

    /** Null without a place. */
    private @Nullable OpenLogs place;

    private boolean usedSinceSweep;

    OpenFiles(LogContext context, SegmentList segments, BatchCursor cursor) {
        this.cursor = cursor;
        this.context = context;
        this.segments = segments;
    }

    /** Called after each append and each read. */
    void used() {
        usedSinceSweep = true;
        if (place == null) {
            OpenLogs logs = context.disk().openLogs();
            if (logs.tryEnter()) {
                place = logs;
            } else {
                close(true);
                cursor.release();
            }
        } else if (!place.hasFilesFor(false) && segments.size() > 1) {
            close(false);
        }
    }

    /** Whether a response may hold the file with this offset open. That of the active segment belongs to the place. */
    boolean mayOpen(long offset, boolean forFollower) {
        return (place != null && offset >= segments.active().baseOffset())
                || context.disk().openLogs().hasFilesFor(forFollower);
    }

    /** Closes what no reader uses, and gives the place up if the log was not used since the last call. */
    void sweep() {
        boolean idle = !usedSinceSweep;
        usedSinceSweep = false;
        close(idle);
        if (idle) {
            cursor.release();
            leave();
        }
    }

    /** Closes all files, and gives the place up. */
    void rest() {
        close(true);
        leave();
    }

    private void close(boolean all) {
        try {
            if (all && context.dir().isOnline()) {
                segments.closeUntilUsed();
            } else {
                segments.closeIdle();
            }
        } catch (IOException e) {
            context.dir().fail("closing files of " + context.partition(), e);
        }
    }

    /** Called when the log has closed its files for good. */
    void leave() {
        if (place != null) {
            place.leave();
            place = null;
        }
    }
}
