package io.moldau.broker.tier.recall;

import io.moldau.protocol.runtime.Loop;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Lets a few segments of a broker return at a time, in the order of their requests. So each can count the room that the
 * others are about to take, and readers keep most of the store's connections. Owned by one loop; any thread may call.
 */
public final class RecallTurns {

    private static final int AT_ONCE = 4;

    private final Loop loop;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int running;
    private long runningBytes;

    public RecallTurns(Loop loop) {
        this.loop = loop;
    }

    /**
     * Runs work in its turn.
     *
     * @param bytes what it writes to a disk
     * @param work runs on {@code owner}, and receives the bytes of the other running turns
     * @return the work's result, on {@code owner}
     */
    <T> CompletableFuture<T> run(long bytes, Loop owner, Function<Long, CompletableFuture<T>> work) {
        var turn = new CompletableFuture<Long>();
        loop.execute(() -> {
            waiting.add(() -> {
                long others = runningBytes;
                running++;
                runningBytes += bytes;
                owner.execute(() -> turn.complete(others));
            });
            admit();
        });
        return turn.thenCompose(work)
                .whenComplete((result, error) -> loop.execute(() -> {
                    running--;
                    runningBytes -= bytes;
                    admit();
                }));
    }

    private void admit() {
        while (running < AT_ONCE && !waiting.isEmpty()) {
            waiting.remove().run();
        }
    }
}
