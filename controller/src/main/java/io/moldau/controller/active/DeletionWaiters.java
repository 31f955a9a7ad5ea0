package io.moldau.controller.active;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Requests that wait until a topic is deleted as far as is possible now. They outlive a controller epoch that this broker renews, because the
 * deletion continues in the next. Lives on the controller's loop.
 */
final class DeletionWaiters {

    /** Further requests end with their timers. */
    private static final int MAX_WAITING = 10_000;

    private final Map<String, List<Runnable>> waiting = new HashMap<>();
    private int count;

    void add(String topic, Runnable onDeleted) {
        if (count < MAX_WAITING) {
            count++;
            waiting.computeIfAbsent(topic, name -> new ArrayList<>()).add(onDeleted);
        }
    }

    /** Notifies the requests for the topics that pass a test. */
    void release(Predicate<String> isDeleted) {
        List<Runnable> due = new ArrayList<>();
        waiting.entrySet().removeIf(entry -> {
            boolean deleted = isDeleted.test(entry.getKey());
            if (deleted) {
                due.addAll(entry.getValue());
            }
            return deleted;
        });
        count -= due.size();
        due.forEach(Runnable::run);
    }

    /** Another broker is the controller: the requests end with their timers. */
    void clear() {
        waiting.clear();
        count = 0;
    }
}
