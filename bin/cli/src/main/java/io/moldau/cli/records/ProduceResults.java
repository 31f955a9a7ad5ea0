package io.moldau.cli.records;

import io.moldau.cli.common.Console;
import io.moldau.report.records.RecordWriter.Stored;
import java.io.PrintStream;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Prints the results of produced records: each as soon as it is stored, {@code topic-0@42 (3 ms)}, or a summary at the
 * end. One thread adds records, any thread may complete them.
 */
final class ProduceResults {

    /** How much to print; failures appear at every level. */
    enum Detail {
        NOTHING,
        SUMMARY,
        EACH
    }

    private final PrintStream out;
    private final PrintStream err;
    private final Detail detail;
    private final long startedNanos = System.nanoTime();
    private final AtomicLong failed = new AtomicLong();
    private final Set<Integer> partitions = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Stored last;

    /** Records in flight, plus one until all records have been added. */
    private final AtomicLong pending = new AtomicLong(1);

    private final CompletableFuture<Void> completion = new CompletableFuture<>();
    private long expected;

    ProduceResults(Console console, Detail detail) {
        this.out = console.out();
        this.err = console.err();
        this.detail = detail;
    }

    void expect(CompletableFuture<Stored> record, long line) {
        expected++;
        pending.incrementAndGet();
        long sentNanos = System.nanoTime();
        CompletableFuture<Stored> unused = record.whenComplete((stored, failure) -> {
            report(stored, failure, sentNanos, line);
            release();
        });
    }

    /** Waits for the results of all records. No more may be added afterwards. */
    void awaitAll() {
        release();
        completion.join();
        Stored any = last;
        if (detail == Detail.SUMMARY && any != null) {
            long stored = expected - failed();
            out.println(
                    stored == 1
                            ? line(any, startedNanos)
                            : any.topic() + ": stored " + stored + " records in " + partitions.size()
                                    + (partitions.size() == 1 ? " partition" : " partitions") + since(startedNanos));
        }
    }

    long expected() {
        return expected;
    }

    long failed() {
        return failed.get();
    }

    private void report(@Nullable Stored stored, @Nullable Throwable failure, long sentNanos, long line) {
        if (stored == null) {
            // Prints only the first error: when a broker fails, thousands of records have the same one.
            if (failed.getAndIncrement() == 0) {
                Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                err.println("moldau: the record of line " + line + " was not stored: "
                        + (cause == null ? "cancelled" : cause.getMessage()));
            }
            return;
        }
        last = stored;
        partitions.add(stored.partition());
        if (detail == Detail.EACH) {
            out.println(line(stored, sentNanos));
        }
    }

    private static String line(Stored stored, long sinceNanos) {
        String offset = stored.offset() < 0 ? "" : "@" + stored.offset();
        return stored.topic() + "-" + stored.partition() + offset + since(sinceNanos);
    }

    private static String since(long nanos) {
        return " (" + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos) + " ms)";
    }

    /** Flushes after the last result, so that a terminal shows it at once, while a pipe gets larger pieces. */
    private void release() {
        long left = pending.decrementAndGet();
        if (left <= 1) {
            out.flush();
        }
        if (left == 0) {
            completion.complete(null);
        }
    }
}
