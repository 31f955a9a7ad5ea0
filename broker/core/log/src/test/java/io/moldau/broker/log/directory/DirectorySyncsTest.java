package io.moldau.broker.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import io.moldau.sim.disk.SimDisk;
import io.moldau.sim.runtime.Timeline;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DirectorySyncsTest {
    private final Timeline timeline = new Timeline();
    private int submitted;

    @Test
    void twoTasksAtATimeReachTheThreadsAndFailuresPassTheirTurnOn() {
        Background inTurn = new DirectorySyncs(new SimDisk("memory")).inTurn(new Background() {
            @Override
            public <T> void run(Callable<T> work, Loop replyTo, BiConsumer<@Nullable T, @Nullable Throwable> done) {
                submitted++;
                timeline.background().run(work, replyTo, done);
            }
        });
        Loop loop = timeline.loop("partition");
        List<Boolean> outcomes = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            boolean fails = i < 4;
            Callable<Boolean> work = () -> {
                if (fails) {
                    throw new IOException("EIO");
                }
                return true;
            };
            inTurn.run(work, loop, (result, error) -> outcomes.add(error == null));
        }
        assertThat(submitted).isEqualTo(2);

        timeline.runReady();

        assertThat(outcomes).hasSize(10).filteredOn(succeeded -> succeeded).hasSize(6);
    }
}
