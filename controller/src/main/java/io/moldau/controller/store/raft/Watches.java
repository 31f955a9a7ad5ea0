package io.moldau.controller.store.raft;

import io.moldau.controller.store.MetadataStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** The watches of this broker's session. They are local: every broker applies every change itself. */
final class Watches {
    private final Map<String, List<Runnable>> ofData = new LinkedHashMap<>();
    private final Map<String, List<Runnable>> ofChildren = new LinkedHashMap<>();
    private final Queue<Runnable> due = new ArrayDeque<>();

    void watchData(String path, Runnable watch) {
        add(ofData, path, watch);
    }

    void watchChildren(String path, Runnable watch) {
        add(ofChildren, path, watch);
    }

    private static void add(Map<String, List<Runnable>> watches, String path, Runnable watch) {
        if (!watch.equals(MetadataStore.NO_WATCH)) {
            watches.computeIfAbsent(path, first -> new ArrayList<>()).add(watch);
        }
    }

    void onData(String path) {
        trigger(ofData.remove(path));
    }

    void onChildren(String path) {
        trigger(ofChildren.remove(path));
    }

    /** A snapshot has replaced the tree, so any node may have changed. */
    void onRestore() {
        List.copyOf(ofData.keySet()).forEach(this::onData);
        List.copyOf(ofChildren.keySet()).forEach(this::onChildren);
    }

    private void trigger(@Nullable List<Runnable> watches) {
        if (watches != null) {
            due.addAll(watches);
        }
    }

    /** Runs the watches whose nodes have changed. */
    void runDue() {
        while (!due.isEmpty()) {
            due.remove().run();
        }
    }

    void clear() {
        ofData.clear();
        ofChildren.clear();
        due.clear();
    }
}
