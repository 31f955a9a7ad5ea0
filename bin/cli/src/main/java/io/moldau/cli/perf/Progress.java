package io.moldau.cli.perf;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Passes on what a meter has measured, every few seconds until it is closed. */
final class Progress implements AutoCloseable {

    private final CountDownLatch closed = new CountDownLatch(1);

    /** @param printer takes the measurements since its last call, on a thread of its own */
    Progress(Meter meter, int seconds, Consumer<Measurement> printer) {
        Thread thread = new Thread(() -> run(meter, seconds, printer), "progress");
        thread.setDaemon(true);
        thread.start();
    }

    private void run(Meter meter, int seconds, Consumer<Measurement> printer) {
        try {
            while (!closed.await(seconds, TimeUnit.SECONDS)) {
                printer.accept(meter.next(System.nanoTime()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
