package io.moldau.broker.startup;

import io.moldau.controller.store.Outcome;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Turns callbacks into futures, so that the startup sequence reads from top to bottom. Every future completes on the
 * controller loop.
 */
public final class StartupSteps {

    private StartupSteps() {}

    /** A request to the metadata store; an error fails the step. */
    public static <T> CompletableFuture<T> storeRequest(Consumer<Consumer<Outcome<T>>> request) {
        CompletableFuture<T> step = new CompletableFuture<>();
        request.accept(outcome -> {
            if (outcome.isDone()) {
                step.complete(outcome.value());
            } else {
                step.completeExceptionally(new StartupException(outcome.toString()));
            }
        });
        return step;
    }

    /** A call with a result or an error. */
    public static <T> CompletableFuture<T> call(Consumer<BiConsumer<@Nullable T, @Nullable Throwable>> request) {
        CompletableFuture<T> step = new CompletableFuture<>();
        request.accept((result, error) -> {
            if (error != null) {
                step.completeExceptionally(error);
            } else {
                step.complete(result);
            }
        });
        return step;
    }

    /** A step of a part that the broker may not have. */
    public static <P> CompletableFuture<?> ifPresent(Optional<P> part, Function<P, CompletableFuture<?>> step) {
        return part.isPresent() ? step.apply(part.get()) : CompletableFuture.completedFuture(true);
    }

    /** A blocking call on a background thread. */
    public static <T> CompletableFuture<T> inBackground(Background background, Loop controllerLoop, Callable<T> work) {
        return call(done -> background.run(work, controllerLoop, done));
    }
}
