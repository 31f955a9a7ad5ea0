package io.moldau.broker.metadata;

import io.moldau.protocol.runtime.ContainedLoop;
import io.moldau.protocol.runtime.Loop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Requests that wait until the image meets a condition, each for a limited time. On the cache's loop. */
final class ImageWaiters {

    /** Bounds memory: each waiter is a request, and many clients send them. */
    static final int MAX_WAITERS = 10_000;

    private final Loop loop;
    private final Set<Waiter> waiters = new LinkedHashSet<>();

    ImageWaiters(Loop loop) {
        this.loop = loop;
    }

    /**
     * Adds a waiter.
     *
     * @param done true once an image meets the condition; false after the timeout, or at once if too many wait already
     */
    void add(Predicate<MetadataImage> condition, int timeoutMs, Consumer<Boolean> done) {
        if (waiters.size() >= MAX_WAITERS) {
            done.accept(false);
        } else {
            waiters.add(new Waiter(condition, timeoutMs, done));
        }
    }

    void onImage(MetadataImage image) {
        List<Waiter> satisfied =
                waiters.stream().filter(waiter -> waiter.condition.test(image)).toList();
        satisfied.forEach(waiter -> waiter.end(true));
    }

    private final class Waiter {

        private final Predicate<MetadataImage> condition;
        private final Consumer<Boolean> done;
        private final Loop.Timer timer;

        Waiter(Predicate<MetadataImage> condition, int timeoutMs, Consumer<Boolean> done) {
            this.condition = condition;
            this.done = done;
            this.timer = loop.schedule(Math.max(0, timeoutMs), () -> end(false));
        }

        void end(boolean isMet) {
            if (waiters.remove(this)) {
                timer.cancel();
                ContainedLoop.contain(
                        () -> done.accept(isMet),
                        failure -> loop.onContained("a request that waited for metadata", failure));
            }
        }
    }
}
