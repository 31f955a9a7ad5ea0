package io.moldau.broker.partition;

import java.util.ArrayList;
import java.util.List;

/**
 * The {@link FetchWaiter waiters} of one partition and one kind of reader. Owned by the partition's loop; bounded by
 * the number of fetch sessions and of unanswered requests that connections may have.
 */
public final class FetchWaiters {

    private final List<FetchWaiter> waiters = new ArrayList<>(0);

    /** Wakes the waiter at the next change. */
    public void add(FetchWaiter waiter) {
        waiters.add(waiter);
    }

    /** Removes the waiter; does nothing if it was woken since. */
    public void remove(FetchWaiter waiter) {
        waiters.remove(waiter);
    }

    /** Notifies the waiters of a change that no fetch waits for. */
    void changed() {
        waiters.forEach(FetchWaiter::changed);
    }

    /** Wakes and removes every waiter; one that still lacks data adds itself again. */
    void wakeAll() {
        if (waiters.isEmpty()) {
            return;
        }
        List<FetchWaiter> woken = List.copyOf(waiters);
        waiters.clear();
        woken.forEach(FetchWaiter::wake);
    }

    int size() {
        return waiters.size();
    }
}
