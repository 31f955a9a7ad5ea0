package io.moldau.http;

import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;

/**
 * Shares the threads of one route among visitors: each may use some of them, and waits in a queue of their own for more,
 * so that one visitor's slow requests leave threads for the others. On the port's loop.
 */
final class RouteThreads {

    /** For one visitor, and for the threads. */
    static final int MAX_WAITING = 64;

    private static final class Share {
        final Queue<Runnable> waiting = new ArrayDeque<>();
        int running;
    }

    private final Background threads;
    private final int perVisitor;
    private final Loop loop;
    private final Map<String, Share> shares = new HashMap<>();

    RouteThreads(Background threads, int perVisitor, Loop loop) {
        this.threads = threads;
        this.perVisitor = perVisitor;
        this.loop = loop;
    }

    /** Runs work for a visitor. Completes on the loop; with {@link RejectedExecutionException} if too much waits. */
    <T> CompletableFuture<T> run(String visitor, Callable<T> work) {
        Share share = shares.computeIfAbsent(visitor, name -> new Share());
        if (share.waiting.size() >= MAX_WAITING) {
            return CompletableFuture.failedFuture(new RejectedExecutionException());
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        share.waiting.add(() -> threads.run(work, loop, (value, error) -> {
            share.running--;
            startNext(visitor, share);
            if (error == null) {
                result.complete(Objects.requireNonNull(value));
            } else {
                result.completeExceptionally(error);
            }
        }));
        startNext(visitor, share);
        return result;
    }

    private void startNext(String visitor, Share share) {
        if (share.running < perVisitor && !share.waiting.isEmpty()) {
            share.running++;
            share.waiting.remove().run();
        } else if (share.running == 0) {
            shares.remove(visitor);
        }
    }
}
