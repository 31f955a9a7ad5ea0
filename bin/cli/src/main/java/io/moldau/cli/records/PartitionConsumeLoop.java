package io.moldau.cli.records;

import io.moldau.cli.common.Console;
import io.moldau.report.records.RecordReader;
import io.moldau.report.records.RecordReader.Incoming;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Prints the records of one topic from a reader that is already positioned.
 *
 * @param ends the offsets at which to stop, by partition; empty to wait for more records
 * @param max the number of records after which to stop
 * @param idleTimeout how long to wait for the next record
 */
public record PartitionConsumeLoop(
        Console console,
        RecordReader reader,
        String topic,
        Consumer<Incoming> printer,
        Map<Integer, Long> ends,
        long max,
        Duration idleTimeout) {

    /** No idle timeout. */
    public static final Duration FOREVER = Duration.ofDays(10_000);

    /** Returns the number of printed records. */
    public long run() {
        long printed = 0;
        IdleTimer idleTimer = new IdleTimer(idleTimeout);
        while (printed < max && !idleTimer.isOver() && !isAtEnd()) {
            for (Incoming record : reader.poll(idleTimer.pollTimeout())) {
                boolean wanted = ends.isEmpty() || record.offset() < ends.getOrDefault(record.partition(), 0L);
                if (wanted && printed < max) {
                    printer.accept(record);
                    printed++;
                    idleTimer.reset();
                }
            }
            if (console.out().checkError()) {
                return printed;
            }
        }
        return printed;
    }

    private boolean isAtEnd() {
        return !ends.isEmpty()
                && ends.entrySet().stream().allMatch(end -> reader.position(topic, end.getKey()) >= end.getValue());
    }
}
