package io.moldau.broker.share.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.sharestate.SharePartitionKey;
import io.moldau.broker.coordinator.sharestate.ShareState;
import io.moldau.broker.coordinator.sharestate.StateCall;
import io.moldau.broker.coordinator.sharestate.StateReply;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;

@NullUnmarked
class BatchingStateStoreTest implements StateChannel {
    private record Sent(int broker, List<StateCall> calls, Consumer<List<StateReply>> done) {}

    private final Timeline timeline = new Timeline();
    private final SimLoop loop = timeline.loop("partitions");
    private final BatchingStateStore store =
            new BatchingStateStore(this, loop, timeline.clock(), new SplittableRandom(1));
    private final List<Sent> sent = new ArrayList<>();
    private final List<String> answers = new ArrayList<>();
    private int leader = 1;

    @Override
    public int coordinatorOf(String group) {
        return group.length();
    }

    @Override
    public int brokerOf(int coordinator) {
        return leader;
    }

    @Override
    public void send(int broker, List<StateCall> calls, Consumer<List<StateReply>> done) {
        sent.add(new Sent(broker, calls, done));
    }

    private void write(String group, long sequence) {
        store.write(
                new SharePartitionKey(group, new Uuid(1, 1), 0),
                0,
                sequence,
                new ShareState(1, sequence, List.of()),
                error -> answers.add(group + sequence + " " + error));
    }

    private void inOneTask(Runnable task) {
        loop.execute(task);
        timeline.runReady();
    }

    private void answer(int request, ErrorCode error) {
        inOneTask(() -> sent.get(request)
                .done()
                .accept(StateReply.failed(sent.get(request).calls(), error)));
    }

    private List<Long> sequences(int request) {
        return sent.get(request).calls().stream().map(StateCall::sequence).toList();
    }

    @Test
    void eachCoordinatorGetsOneRequestWithTheLatestStates() {
        inOneTask(() -> {
            write("a", 1);
            write("b", 5);
            write("a", 2);
            write("other", 9);
        });
        assertThat(sent).hasSize(2);
        assertThat(sequences(0)).containsExactly(2L, 5L);

        answer(0, ErrorCode.NONE);

        assertThat(answers).containsExactly("a1 NONE", "a2 NONE", "b5 NONE");
    }

    @Test
    void aWriteDoesNotReplaceOneOfAnEarlierRead() {
        inOneTask(() -> {
            write("a", 1);
            write("a", StateCall.afterRead(1) + 1);
        });
        assertThat(sequences(0)).hasSize(2);
    }

    @Test
    void requestsOverlapUpToALimitAndThenWritesReplaceEachOther() {
        for (int i = 1; i <= 20; i++) {
            long sequence = i;
            inOneTask(() -> write("a", sequence));
        }
        assertThat(sent).hasSize(BatchingStateStore.MAX_FLIGHTS);

        answer(0, ErrorCode.NONE);

        assertThat(sequences(BatchingStateStore.MAX_FLIGHTS)).containsExactly(20L);
    }

    @Test
    void aCallFollowsItsCoordinatorWithoutWaitingForABrokerThatHangs() {
        inOneTask(() -> write("a", 1));
        leader = 2;
        timeline.advance(100);
        assertThat(sent).extracting(Sent::broker).containsExactly(1, 2);
        answer(1, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
        timeline.advance(100);

        answer(2, ErrorCode.NONE);
        answer(0, ErrorCode.NONE);

        assertThat(answers).containsExactly("a1 NONE");
    }

    @Test
    void withoutACoordinatorEachWriteFailsAtItsOwnDeadlineAndNoTimerStays() {
        leader = UNKNOWN;
        inOneTask(() -> write("a", 1));
        timeline.advance(5_000);
        inOneTask(() -> write("a", 2));

        timeline.advance(BatchingStateStore.PATIENCE_MS - 4_000);
        assertThat(answers).containsExactly("a1 COORDINATOR_NOT_AVAILABLE");
        timeline.advance(5_000);

        assertThat(answers).hasSize(2);
        assertThat(timeline.pending()).isZero();
    }

    @Test
    void aFencedWriteIsNotRepeated() {
        inOneTask(() -> write("a", 1));
        answer(0, ErrorCode.FENCED_LEADER_EPOCH);
        timeline.advance(1_000);

        assertThat(sent).hasSize(1);
        assertThat(answers).containsExactly("a1 FENCED_LEADER_EPOCH");
    }
}
