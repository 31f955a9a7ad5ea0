package io.moldau.broker.maintenance.audit;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * The replicas that are damaged or suspected, and when each is audited: at once, and then with growing pauses as long
 * as it needs further audits. One such audit runs at a time. Owned by the auditor's loop.
 */
final class RepairQueue {
    private static final long FIRST_PAUSE_MS = 500;
    private static final long MAX_PAUSE_MS = 300_000;

    private final Loop loop;
    private final BiConsumer<Set<TopicPartition>, Runnable> audit;

    /** The next pause of each replica that is due, is being audited or pauses. */
    private final Map<TopicPartition, Long> pausesMs = new HashMap<>();

    /** The replicas that have needed an audit since their last one began. */
    private final Set<TopicPartition> requested = new HashSet<>();

    private final Set<TopicPartition> due = new TreeSet<>();
    private Set<TopicPartition> running = Set.of();
    private volatile int size;

    /** @param audit audits replicas, {@linkplain #update updates} those that still exist, and then runs its callback */
    RepairQueue(Loop loop, BiConsumer<Set<TopicPartition>, Runnable> audit) {
        this.loop = loop;
        this.audit = audit;
    }

    /** Any thread may call. */
    int size() {
        return size;
    }

    void update(TopicPartition partition, boolean needsAudit) {
        if (needsAudit) {
            requested.add(partition);
            if (pausesMs.putIfAbsent(partition, FIRST_PAUSE_MS) == null) {
                due.add(partition);
            }
        } else {
            requested.remove(partition);
        }
        advance();
    }

    private void advance() {
        if (running.isEmpty() && !due.isEmpty()) {
            running = new TreeSet<>(due);
            requested.removeAll(due);
            due.clear();
            audit.accept(running, this::onAudited);
        }
        size = requested.size()
                + (int) running.stream()
                        .filter(partition -> !requested.contains(partition))
                        .count();
    }

    /**
     * A healthy replica pauses as well: a reader that fails for another reason must not cause one audit after the
     * other.
     */
    private void onAudited() {
        for (TopicPartition partition : running) {
            long pauseMs = pausesMs.getOrDefault(partition, FIRST_PAUSE_MS);
            pausesMs.put(partition, Math.min(2 * pauseMs, MAX_PAUSE_MS));
            loop.schedule(pauseMs, () -> {
                if (requested.contains(partition)) {
                    due.add(partition);
                    advance();
                } else {
                    pausesMs.remove(partition);
                }
            });
        }
        running = Set.of();
        advance();
    }
}
