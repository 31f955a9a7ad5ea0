package io.moldau.cli.perf;

import io.moldau.cli.common.ExitHook;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Passes on what a meter has measured, every few seconds until it is closed. */
final class Progress implements AutoCloseable {

    private final CountDownLatch closed = new CountDownLatch(1);

    private final ExitHook hook;

    /**
     * Starts to report.
     *
     * @param printer takes the measurements since its last call, on a thread of its own
     * @param interrupted takes the total if a signal (Ctrl-C, SIGTERM) ends the process first. Records under way are not
     *     awaited, so that a broker that hangs does not hold up the end
     */
    Progress(Meter meter, int seconds, Consumer<Measurement> printer, Consumer<Measurement> interrupted) {
        this.hook = new ExitHook("total", () -> {
            closed.countDown();
            interrupted.accept(meter.total(System.nanoTime()));
        });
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
        hook.close();
        closed.countDown();
    }
}
