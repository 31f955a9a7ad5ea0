package io.moldau.broker.plugin;

import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The threads of a plug-in in a test, which can make the calls of a lane hang. */
public final class HeldCalls implements PluginLanes {

    public static final int TIMEOUT_MS = 10_000;

    private final Background threads;
    private final Set<String> hanging = new HashSet<>();
    private final List<Runnable> held = new ArrayList<>();

    public HeldCalls(Background threads) {
        this.threads = threads;
    }

    public <P> Plugin<P> offer(P port, Clock clock) {
        return new Plugin<>("key", "x.Plugin", port, this, clock, TIMEOUT_MS);
    }

    public void hold(String lane) {
        hanging.add(lane);
    }

    /** The number of calls that hang. */
    public int count() {
        return held.size();
    }

    public void release() {
        hanging.clear();
        held.forEach(Runnable::run);
        held.clear();
    }

    @Override
    public Background of(String lane) {
        return new Background() {
            @Override
            public <T> void run(Callable<T> work, Loop replyTo, BiConsumer<@Nullable T, @Nullable Throwable> done) {
                if (hanging.contains(lane)) {
                    held.add(() -> threads.run(work, replyTo, done));
                } else {
                    threads.run(work, replyTo, done);
                }
            }
        };
    }
}
