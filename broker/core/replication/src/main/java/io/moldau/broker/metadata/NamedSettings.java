package io.moldau.broker.metadata;

import io.moldau.controller.membership.Feed;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.NamedSettingsNode;
import io.moldau.controller.store.OpResult;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.TransactionSize;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows and changes the stored settings of all groups, or of all subscriptions, valid or not. Any thread may read;
 * all else is for the store's loop.
 */
public final class NamedSettings implements Feed {

    private static final Logger LOG = LoggerFactory.getLogger(NamedSettings.class);

    /** For a change that keeps losing races with other brokers. */
    private static final int MAX_ATTEMPTS = 100;

    private final MetadataStore store;
    private final NamedSettingsNode node;
    private final List<Consumer<Map<String, Map<String, String>>>> listeners = new ArrayList<>();
    private final Runnable watch = this::resume;

    private volatile Map<String, Map<String, String>> byName = Map.of();

    /** The changes that share the next write: one by one, they would race for the node, and starve other brokers. */
    private final List<Change> waiting = new ArrayList<>();

    private boolean writing;

    private record Change(
            String name, UnaryOperator<Map<String, String>> edit, Consumer<Optional<ApiException>> done) {}

    /** Has no settings until it is started. */
    public NamedSettings(MetadataStore store, NamedSettingsNode node) {
        this.store = store;
        this.node = node;
    }

    /** The settings by name, in the order of the names. Immutable; any thread. */
    public Map<String, Map<String, String>> all() {
        return byName;
    }

    /** The settings of one name; empty if it has none. Any thread. */
    public Map<String, String> of(String name) {
        return byName.getOrDefault(name, Map.of());
    }

    /** Passes {@link #all} to {@code listener}, now and after each change. Called at startup only. */
    public void listen(Consumer<Map<String, Map<String, String>>> listener) {
        listeners.add(listener);
        listener.accept(byName);
    }

    @Override
    public void start(Consumer<Outcome<Boolean>> done) {
        store.read(node.path(), watch, read -> {
            if (read.isDone()) {
                Outcome<Map<String, Map<String, String>>> decoded = read.map(this::decode);
                if (decoded.isDone()) {
                    apply(decoded.value());
                } else {
                    LOG.error("keeps the previous settings: {}", decoded);
                }
            }
            done.accept(read.map(found -> true));
        });
    }

    /** After a lost connection, the next session event repeats the read. */
    @Override
    public void resume() {
        start(read -> {});
    }

    private Map<String, Map<String, String>> decode(Optional<StoredNode> stored) {
        return node.decode(stored.map(StoredNode::data).orElse(StoreOp.NO_DATA));
    }

    private void apply(Map<String, Map<String, String>> next) {
        if (!next.equals(byName)) {
            byName = Collections.unmodifiableMap(new TreeMap<>(next));
            listeners.forEach(listener -> listener.accept(byName));
        }
    }

    /**
     * Replaces the settings of one name; a name without settings is removed.
     *
     * @param edit computes the new settings from the stored ones, or throws an {@link ApiException}; may run repeatedly
     * @param done receives the error, or nothing when the change is in force on this broker
     */
    public void change(String name, UnaryOperator<Map<String, String>> edit, Consumer<Optional<ApiException>> done) {
        waiting.add(new Change(name, edit, done));
        writeWaiting();
    }

    private void writeWaiting() {
        if (!writing && !waiting.isEmpty()) {
            writing = true;
            List<Change> changes = List.copyOf(waiting);
            waiting.clear();
            attempt(changes, MAX_ATTEMPTS);
        }
    }

    private void attempt(List<Change> changes, int attemptsLeft) {
        store.read(node.path(), read -> {
            Outcome<Map<String, Map<String, String>>> before = read.map(this::decode);
            if (!before.isDone()) {
                finish(changes, i -> failure(before));
                return;
            }
            Draft draft = new Draft(before.value());
            List<Optional<ApiException>> refusals =
                    changes.stream().map(draft::edit).toList();
            if (draft.all.equals(before.value())) {
                apply(draft.all);
                finish(changes, refusals::get);
                return;
            }
            write(node.encode(draft.all), read.value(), written -> {
                boolean raced =
                        written.failedWith(StoreError.BAD_VERSION) || written.failedWith(StoreError.NODE_EXISTS);
                if (raced && attemptsLeft > 1) {
                    attempt(changes, attemptsLeft - 1);
                } else if (written.isDone()) {
                    apply(draft.all);
                    finish(changes, refusals::get);
                } else {
                    finish(changes, i -> failure(written));
                }
            });
        });
    }

    private void write(byte[] data, Optional<StoredNode> present, Consumer<Outcome<List<OpResult>>> done) {
        if (present.isPresent()) {
            store.commit(List.of(StoreOp.set(node.path(), data, present.get().version())), done);
        } else {
            // The store keeps the order of requests, so the second finds the parent, or reports what is wrong.
            store.commit(List.of(StoreOp.create(NamedSettingsNode.PARENT, StoreOp.NO_DATA)), ignored -> {});
            store.commit(List.of(StoreOp.create(node.path(), data)), done);
        }
    }

    private void finish(List<Change> changes, IntFunction<Optional<ApiException>> results) {
        writing = false;
        writeWaiting();
        for (int i = 0; i < changes.size(); i++) {
            changes.get(i).done().accept(results.apply(i));
        }
    }

    private static Optional<ApiException> failure(Outcome<?> outcome) {
        return Optional.of(
                new ApiException(ErrorCode.UNKNOWN_SERVER_ERROR, "the settings could not be stored: " + outcome));
    }

    /** The next content of the node, which no change may make too large. */
    private final class Draft {
        private final Map<String, Map<String, String>> all;
        private int bytes;

        Draft(Map<String, Map<String, String>> stored) {
            this.all = new TreeMap<>(stored);
            this.bytes = node.encode(stored).length;
        }

        Optional<ApiException> edit(Change change) {
            String name = change.name();
            Map<String, String> before = all.getOrDefault(name, Map.of());
            Map<String, String> after;
            try {
                after = change.edit().apply(before);
            } catch (ApiException e) {
                return Optional.of(e);
            }
            int growth = bytesOf(name, after) - bytesOf(name, before);
            if (growth > 0 && bytes + growth > TransactionSize.MAX_NODE_BYTES) {
                return Optional.of(new ApiException(
                        ErrorCode.INVALID_CONFIG,
                        "all settings in " + node.path() + " may take " + TransactionSize.MAX_NODE_BYTES
                                + " bytes: remove those that are not needed any more"));
            }
            bytes += growth;
            all.compute(name, (same, replaced) -> after.isEmpty() ? null : after);
            return Optional.empty();
        }

        /** With the comma before the entry. */
        private int bytesOf(String name, Map<String, String> settings) {
            return settings.isEmpty()
                    ? 0
                    : node.encode(Map.of(name, settings)).length - node.encode(Map.of()).length + 1;
        }
    }
}
