package io.moldau.controller.active;

import io.moldau.controller.cluster.ClusterImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Requests that wait until a topic is deleted. They outlive a controller epoch that this broker renews, because the
 * deletion continues in the next. Lives on the controller's loop.
 */
final class DeletionWaiters {

    /** Further requests time out. */
    private static final int MAX_WAITING = 10_000;

    private final Map<String, List<Runnable>> waiting = new HashMap<>();
    private int count;

    void add(String topic, Runnable onDeleted) {
        if (count < MAX_WAITING) {
            count++;
            waiting.computeIfAbsent(topic, name -> new ArrayList<>()).add(onDeleted);
        }
    }

    /** Notifies the requests whose topic is not being deleted any more. */
    void recheck(ClusterImage image) {
        List<Runnable> due = new ArrayList<>();
        waiting.entrySet().removeIf(entry -> {
            boolean deleted = !image.deleting().contains(entry.getKey());
            if (deleted) {
                due.addAll(entry.getValue());
            }
            return deleted;
        });
        count -= due.size();
        due.forEach(Runnable::run);
    }

    /** Another broker is the controller: the requests time out. */
    void clear() {
        waiting.clear();
        count = 0;
    }
}
