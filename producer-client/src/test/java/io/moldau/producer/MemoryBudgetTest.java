package io.moldau.producer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {

    @Test
    void acquireWaitsWhenTheBudgetIsUsedUp() throws Exception {
        MemoryBudget budget = new MemoryBudget(640);
        assertThat(budget.tryAcquire(9)).isTrue();
        assertThat(budget.tryAcquire(2)).isFalse();
        CompletableFuture<Boolean> waiter = CompletableFuture.supplyAsync(() -> acquire(budget, 6));
        await().atMost(Duration.ofMinutes(4)).until(() -> budget.waitingThreads() == 1);
        assertThat(waiter).isNotDone();
        budget.release(9);
        assertThat(waiter.get()).isTrue();
        budget.release(6);
        assertThat(budget.freeBytes()).isEqualTo(640);
    }

    @Test
    void aSmallRecordDoesNotOvertakeALargeOne() throws Exception {
        MemoryBudget budget = new MemoryBudget(640);
        assertThat(budget.tryAcquire(5)).isTrue();
        CompletableFuture<Boolean> large = CompletableFuture.supplyAsync(() -> acquire(budget, 10));
        await().atMost(Duration.ofMinutes(4)).until(() -> budget.waitingThreads() == 1);
        assertThat(budget.tryAcquire(1)).isFalse();
        budget.release(5);
        assertThat(large.get()).isTrue();
    }

    @Test
    void reportsWhatExceedsTheWholeBudget() {
        MemoryBudget budget = new MemoryBudget(640);
        assertThat(budget.couldHold(10)).isTrue();
        assertThat(budget.couldHold(MemoryBudget.units(641))).isFalse();
        assertThat(new MemoryBudget(Long.MAX_VALUE).couldHold(MemoryBudget.units(Integer.MAX_VALUE)))
                .isTrue();
    }

    @Test
    void theSenderThatAWaitingThreadWakesSeesTheContention() throws Exception {
        MemoryBudget budget = new MemoryBudget(640);
        assertThat(budget.tryAcquire(10)).isTrue();
        Runnable sender = () -> budget.release(budget.isContended() ? 10 : 0);

        assertThat(budget.acquire(1, 0, sender)).isTrue();
        assertThat(budget.isContended()).isFalse();
    }

    private static boolean acquire(MemoryBudget budget, int units) {
        try {
            return budget.acquire(units, 240_000, () -> {});
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
