package io.moldau.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.opentest4j.TestAbortedException;

@NullUnmarked
@Timeout(60)
class LaneThreadsTest {

    private static final int THREADS = 16;

    private final AtomicLong nowNs = new AtomicLong();
    private final LaneThreads lanes = new LaneThreads("test", THREADS, 1_000, new Clock() {
        @Override
        public long wallMs() {
            return 0;
        }

        @Override
        public long nanos() {
            return nowNs.get();
        }
    });
    private final CountDownLatch release = new CountDownLatch(1);
    private final Semaphore begun = new Semaphore(0);
    private final List<CompletableFuture<?>> hung = new ArrayList<>();

    @AfterEach
    void close() {
        lanes.close();
    }

    private <T> CompletableFuture<T> call(String lane, Callable<T> work) {
        CompletableFuture<T> end = new CompletableFuture<>();
        lanes.of(lane).run(work, new AtOnce(), (result, failure) -> {
            if (failure == null) {
                end.complete(result);
            } else {
                end.completeExceptionally(failure);
            }
        });
        return end;
    }

    private void hang(String lane, int calls) {
        for (int i = 0; i < calls; i++) {
            hung.add(call(lane, () -> {
                begun.release();
                release.await();
                return true;
            }));
        }
    }

    @Test
    void lanesThatHangLeaveTheOthersServed() throws Exception {
        // Four lanes take two threads each, and seven more one each.
        IntStream.range(0, 11).forEach(lane -> hang("hung" + lane, 20));
        begun.acquire(THREADS - 1);

        for (int i = 0; i < 100; i++) {
            assertThat(call("other", () -> "served").get()).isEqualTo("served");
        }
        assertThat(begun.availablePermits()).isZero();

        release.countDown();
        assertThat(hung).allSatisfy(call -> assertThat(call.get()).isEqualTo(true));
    }

    @Test
    void runsEveryCallOnceAndNoMoreAtATimeThanItHasThreads() throws Exception {
        AtomicInteger running = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        List<CompletableFuture<Integer>> calls = IntStream.range(0, 5_000)
                .parallel()
                .mapToObj(i -> call("lane" + i % 40, () -> {
                    most.accumulateAndGet(running.incrementAndGet(), Math::max);
                    Thread.onSpinWait();
                    running.decrementAndGet();
                    return i;
                }))
                .toList();

        for (int i = 0; i < calls.size(); i++) {
            assertThat(calls.get(i).get()).isEqualTo(i);
        }
        assertThat(most.get()).isBetween(1, THREADS);
    }

    @Test
    void aFullLaneRefusesUntilItsOldCallsHaveExpired() {
        hang("a", 2 + LaneThreads.MAX_WAITING_IN_LANE);
        assertThatThrownBy(call("a", () -> 1)::get).hasCauseInstanceOf(RejectedExecutionException.class);

        nowNs.addAndGet(3_000_000_000L);
        CompletableFuture<Integer> later = call("a", () -> 2);

        assertThatThrownBy(hung.get(2)::get).hasCauseInstanceOf(TimeoutException.class);
        release.countDown();
        assertThat(later.join()).isEqualTo(2);
    }

    @Test
    void fullQueuesRefuseNoCallThatCanBeginAtOnce() {
        IntStream.range(0, 11).forEach(lane -> hang("hung" + lane, LaneThreads.MAX_WAITING_IN_LANE));

        assertThatThrownBy(call("hung10", () -> 1)::get).hasCauseInstanceOf(RejectedExecutionException.class);
        assertThat(call("other", () -> 2).join()).isEqualTo(2);
    }

    @Test
    void theNextCallInheritsNeitherAnErrorNorAnInterrupt() {
        hang("a", 1);
        CountDownLatch queued = new CountDownLatch(1);
        CompletableFuture<Object> first = call("a", () -> {
            queued.await();
            Thread.currentThread().interrupt();
            throw new StackOverflowError();
        });
        CompletableFuture<Boolean> second = call("a", Thread::interrupted);
        queued.countDown();

        assertThatThrownBy(first::get).hasCauseInstanceOf(StackOverflowError.class);
        assertThat(second.join()).isFalse();
    }

    @Test
    void theLoopGetsACopyOfAnExceptionOfAForeignClass() {
        Throwable seen = call("a", () -> {
                    throw new IllegalStateException("outer", new TestAbortedException("inner"));
                })
                .handle((result, failure) -> failure)
                .join();

        assertThat(seen).hasToString("java.lang.IllegalStateException: outer");
        assertThat(seen.getCause())
                .hasToString("org.opentest4j.TestAbortedException: inner")
                .isInstanceOf(seen.getClass());
    }

    @Test
    void closingInterruptsAndRefuses() throws Exception {
        hang("a", 1);
        begun.acquire();
        lanes.close();

        assertThatThrownBy(hung.get(0)::get).hasCauseInstanceOf(InterruptedException.class);
        assertThatThrownBy(call("b", () -> 1)::get).hasCauseInstanceOf(RejectedExecutionException.class);
    }

    private static final class AtOnce implements Loop {

        @Override
        public String name() {
            return "at once";
        }

        @Override
        public boolean onLoop() {
            return true;
        }

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public Timer schedule(long delayMs, Runnable task) {
            throw new UnsupportedOperationException();
        }
    }
}
