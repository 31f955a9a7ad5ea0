package io.moldau.http;

import io.moldau.admin.Admin;
import io.moldau.report.Pause;
import io.moldau.report.action.Action;
import io.moldau.report.action.Outcome;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes actions that outlast their request. Each has a thread, and a client with the visitor's rights that does
 * not end with the session. Any thread.
 */
final class LastingActions implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LastingActions.class);

    private static final int MAX_ACTIONS = 8;

    private final Function<Map<String, String>, Admin> admins;
    private final Pause pause;
    private final Semaphore room = new Semaphore(MAX_ACTIONS);
    private final Queue<Action> unfinished = new ConcurrentLinkedQueue<>();
    private volatile boolean isClosed;

    private final PrintStream log = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8) {
        @Override
        public void println(@Nullable String line) {
            LOG.info("{}", line);
        }
    };

    LastingActions(Function<Map<String, String>, Admin> admins, Pause pause) {
        this.admins = admins;
        this.pause = pause;
    }

    /** Passes the progress of an action to the broker's log. */
    PrintStream log() {
        return log;
    }

    /** Waits between two steps of an action, and ends the action once the port has closed. */
    void pause(Duration duration) {
        pause.sleep(duration);
        if (isClosed) {
            throw new CancellationException("this broker stops");
        }
    }

    /** Begins an action on the calling thread. */
    Outcome run(Action action, Visitor visitor) {
        if (!room.tryAcquire()) {
            throw new HttpException(
                    HttpResponseStatus.TOO_MANY_REQUESTS,
                    "this broker waits for " + MAX_ACTIONS + " drains already; run " + action.command());
        }
        Admin admin = null;
        boolean isHandedOver = false;
        try {
            admin = admins.apply(visitor.clientProperties());
            Outcome outcome = action.run(admin);
            Runnable rest = outcome.rest();
            if (rest != null) {
                Admin own = admin;
                Thread thread = new Thread(() -> complete(action, rest, own), "http-action");
                thread.setDaemon(true);
                unfinished.add(action);
                thread.start();
                isHandedOver = true;
            }
            return outcome;
        } finally {
            if (!isHandedOver) {
                release(admin);
            }
        }
    }

    private void complete(Action action, Runnable rest, Admin admin) {
        try {
            rest.run();
        } catch (RuntimeException e) {
            if (!isClosed) {
                warn(action, e.getMessage());
            }
        } finally {
            unfinished.remove(action);
            release(admin);
        }
    }

    private static void warn(Action action, @Nullable String reason) {
        LOG.warn(
                "nobody waits for the end of an action any more: {}; to complete it, run {}", reason, action.command());
    }

    private void release(@Nullable Admin admin) {
        room.release();
        if (admin != null) {
            admin.close();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        unfinished.forEach(action -> warn(action, "this broker stops"));
    }
}
