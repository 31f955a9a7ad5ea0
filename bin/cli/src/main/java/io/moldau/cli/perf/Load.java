package io.moldau.cli.perf;

import io.moldau.cli.common.Failure;
import io.moldau.producer.Producer;
import io.moldau.producer.ProducerRecord;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Records to write to a topic, and how fast.
 *
 * @param values the value of each record, by its number from 0
 * @param perSecond 0 for no limit
 * @param transactionMs after how long to commit a transaction; 0 without transactions
 */
public record Load(String topic, long records, LongFunction<byte[]> values, double perSecond, long transactionMs) {

    /**
     * Enough distinct values that compression finds no repetitions. Large values need fewer.
     */
    private static final int VALUES = 1_000;

    /** The maximum size of all values together: an eighth of the heap. */
    public static final int MAX_BYTES = 64 << 20;

    /**
     * Random letters, which compress about as well as text does.
     *
     * @param size of each value, from 1 to {@link #MAX_BYTES}
     */
    public static LongFunction<byte[]> letters(int size) {
        SplittableRandom random = new SplittableRandom();
        byte[][] values = new byte[Math.min(VALUES, MAX_BYTES / size)][size];
        for (byte[] value : values) {
            for (int i = 0; i < size; i++) {
                value[i] = (byte) random.nextInt('A', 'Z' + 1);
            }
        }
        return number -> values[(int) (number % values.length)];
    }

    /**
     * Writes the records. The latency of each counts from when it was due until it is acknowledged.
     *
     * @param progress receives the measurements since its last call, every {@code seconds}
     * @return all measurements together
     * @throws Failure if a record is not stored
     */
    public Measurement run(Producer<byte[], byte[]> producer, int seconds, Consumer<Measurement> progress) {
        return run(producer, seconds, progress, total -> {});
    }

    /** Also gives {@code interrupted} the total so far, if a signal ends the process. */
    @SuppressWarnings("try") // progress is used only for its close
    Measurement run(
            Producer<byte[], byte[]> producer,
            int seconds,
            Consumer<Measurement> progress,
            Consumer<Measurement> interrupted) {
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        Meter meter = new Meter(System.nanoTime());
        try (Progress shown = new Progress(meter, seconds, progress, interrupted)) {
            write(producer, meter, failure);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Failure("interrupted", e);
        }
        Throwable reason = failure.get();
        if (reason != null) {
            throw new Failure("a record was not stored: " + reason.getMessage(), reason);
        }
        return meter.total(System.nanoTime());
    }

    private void write(Producer<byte[], byte[]> producer, Meter meter, AtomicReference<@Nullable Throwable> failure)
            throws InterruptedException {
        Schedule schedule = Schedule.of(perSecond);
        long transactionNanos = TimeUnit.MILLISECONDS.toNanos(transactionMs);
        long begunNanos = 0;
        boolean isOpen = false;
        for (long i = 0; i < records && failure.get() == null; i++) {
            long due = schedule.awaitNext();
            if (transactionMs > 0 && !isOpen) {
                producer.beginTransaction();
                begunNanos = System.nanoTime();
                isOpen = true;
            }
            byte[] value = values.apply(i);
            CompletableFuture<?> unused = producer.send(ProducerRecord.of(topic, null, value))
                    .whenComplete((stored, reason) -> {
                        if (reason == null) {
                            meter.add(System.nanoTime() - due, value.length);
                        } else {
                            failure.compareAndSet(null, reason);
                        }
                    });
            if (isOpen && System.nanoTime() - begunNanos >= transactionNanos) {
                producer.commitTransaction();
                isOpen = false;
            }
        }
        producer.flush();
        if (isOpen && failure.get() == null) {
            producer.commitTransaction();
        }
    }
}
