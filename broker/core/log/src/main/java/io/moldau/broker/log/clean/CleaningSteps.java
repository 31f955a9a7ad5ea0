package io.moldau.broker.log.clean;

import io.moldau.broker.log.directory.LogContext;
import io.moldau.protocol.runtime.Loop;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The steps of one cleaning. Each step runs in the background. The next one starts on the partition's loop, when the
 * throttle allows it and unless the cleaning was aborted. Owned by the cleaning.
 */
final class CleaningSteps {
    private final LogContext context;
    private final CleanerLimits limits;
    private final Consumer<@Nullable Throwable> onStopped;
    private Loop.@Nullable Timer pause;
    private boolean inBackground;
    private boolean aborted;
    private boolean ended;

    /** @param onStopped runs on the loop if there is no next step; receives the error, or null after an abort */
    CleaningSteps(LogContext context, CleanerLimits limits, Consumer<@Nullable Throwable> onStopped) {
        this.context = context;
        this.limits = limits;
        this.onStopped = onStopped;
    }

    /** Runs a step; {@code then} receives its result unless the cleaning stops. */
    <T> void run(Callable<T> work, Consumer<T> then) {
        run(work, result -> {}, then);
    }

    /** Runs a step; {@code always} receives its result, or null after an error, even if the cleaning stops. */
    <T> void run(Callable<T> work, Consumer<@Nullable T> always, Consumer<T> then) {
        inBackground = true;
        context.attempt(work, (result, error) -> {
            inBackground = false;
            always.accept(result);
            if (error != null || aborted || !context.dir().isOnline()) {
                onStopped.accept(error);
            } else {
                then.accept(Objects.requireNonNull(result));
            }
        });
    }

    /** Continues once the throttle allows for the bytes that were moved. */
    void pause(long movedBytes, Runnable then) {
        long pauseMs = limits.throttle().pauseMs(movedBytes, limits.clock().nanos());
        if (pauseMs <= 0) {
            then.run();
            return;
        }
        pause = context.loop().schedule(pauseMs, () -> {
            pause = null;
            if (!ended) {
                then.run();
            }
        });
    }

    /** Stops the cleaning, after the running step if there is one. */
    void abort() {
        aborted = true;
        if (!inBackground) {
            onStopped.accept(null);
        }
    }

    boolean isAborted() {
        return aborted;
    }

    /** Cancels the pause: no further step starts. */
    void end() {
        ended = true;
        if (pause != null) {
            pause.cancel();
        }
    }

    boolean isEnded() {
        return ended;
    }
}
