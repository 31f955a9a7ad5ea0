package io.moldau.cli.records;

import io.moldau.cli.common.Console;
import io.moldau.cli.common.StopRequest;
import io.moldau.report.records.RecordReader.Incoming;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Prints the records that a member of a group reads, and commits the printed ones. On a signal to stop, the member
 * still commits and leaves the group.
 *
 * @param max the number of records after which to stop
 * @param exit whether to stop at the log end offsets at the time of the assignment
 * @param idleTimeout how long to wait for the next record
 */
public record GroupConsumeLoop(
        Console console, GroupReader reader, Consumer<Incoming> printer, long max, boolean exit, Duration idleTimeout) {

    /** Returns the number of printed records. */
    public long run() {
        try (StopRequest stop = new StopRequest(reader::wakeup);
                reader) {
            return copy(stop);
        }
    }

    private long copy(StopRequest stop) {
        long printed = 0;
        IdleTimer idleTimer = new IdleTimer(idleTimeout);
        while (!stop.isRequested() && printed < max && !idleTimer.isOver() && !(exit && reader.isAtEnd())) {
            List<Incoming> records = reader.poll(idleTimer.pollTimeout());
            List<Incoming> wanted = records.subList(0, (int) Math.min(records.size(), max - printed));
            wanted.forEach(printer);
            printed += wanted.size();
            // Only records that have been written out may be committed; this call flushes, too.
            if (console.out().checkError()) {
                return printed;
            }
            if (!wanted.isEmpty()) {
                reader.commit(wanted);
                idleTimer.reset();
            }
        }
        return printed;
    }
}
