package io.moldau.controller.active;

import io.moldau.controller.policy.StoredTopic;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoreReads;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.runtime.Lifetime;
import io.moldau.protocol.runtime.Loop;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Keeps the topics decoded while another broker is the controller, so that this one reads only the latest changes when
 * it is elected. It watches every node of every topic, and therefore only in a store that {@link
 * StoreReads#readsLocally reads locally}. For one session, on the store's loop.
 */
final class StandbyTopics {
    /** Changes come in bursts, and during a failover the loop has more urgent work. */
    static final long REFRESH_DELAY_MS = 1_000;

    private final StoreReads store;
    private final Loop loop;
    private final Lifetime session = new Lifetime();
    private final StoreReads watching = new WatchingReads();
    /** The topics of which no node has changed since it was read. */
    private final Map<String, StoredTopic> current = new HashMap<>();
    /** The same for the topics that are being read. */
    private final Set<String> reading = new HashSet<>();
    /** The paths with a pending watch. No path is both read and listed. */
    private final Set<String> watched = new HashSet<>();

    private boolean standing;
    private boolean refreshing;
    private boolean changed;

    StandbyTopics(StoreReads store, Loop loop) {
        this.store = store;
        this.loop = loop;
    }

    /** Follows the topics until {@link #take}. */
    void standBy() {
        standing = store.readsLocally();
        refreshLater();
    }

    void onSessionEnd() {
        session.end();
        current.clear();
    }

    /**
     * Reads topics like {@link TopicReader}, for this broker as the controller. To be called with the result of a read:
     * the watches of all earlier changes have run by then.
     */
    void take(List<String> names, Consumer<Outcome<List<StoredTopic>>> done) {
        List<StoredTopic> known =
                names.stream().map(current::get).filter(Objects::nonNull).toList();
        List<String> missing = missing(names);
        standing = false;
        current.clear();
        reading.clear();
        TopicReader.read(
                store,
                missing,
                read -> done.accept(read.map(
                        found -> Stream.concat(known.stream(), found.stream()).toList())));
    }

    private List<String> missing(List<String> names) {
        return names.stream().filter(name -> !current.containsKey(name)).toList();
    }

    private void refreshLater() {
        changed = true;
        if (standing && !refreshing) {
            refreshing = true;
            loop.schedule(REFRESH_DELAY_MS, session.bind(this::refresh));
        }
    }

    private void refresh() {
        changed = false;
        watching.children(StorePaths.TOPICS, names -> {
            if (!names.isDone()) {
                onRefreshed(names.refusal());
                return;
            }
            reading.addAll(standing ? missing(names.value()) : List.of());
            TopicReader.read(watching, reading, this::onRefreshed);
        });
    }

    private void onRefreshed(Outcome<List<StoredTopic>> read) {
        if (read.isDone()) {
            // No watch reports the creation of the node for the partitions.
            read.value().stream()
                    .filter(topic -> reading.contains(topic.name())
                            && topic.partitionNodes().isPresent())
                    .forEach(topic -> current.put(topic.name(), topic));
        }
        reading.clear();
        refreshing = false;
        if (changed || !read.isDone()) {
            refreshLater();
        }
    }

    private void onChange(String path) {
        watched.remove(path);
        StorePaths.topicOf(path).ifPresent(topic -> {
            current.remove(topic);
            reading.remove(topic);
        });
        refreshLater();
    }

    /** Leaves exactly one watch on each node that is read through it. */
    private final class WatchingReads implements StoreReads {
        @Override
        public void read(String path, Runnable none, Consumer<Outcome<Optional<StoredNode>>> done) {
            store.read(path, watchOf(path), noting(path, done));
        }

        @Override
        public void children(String path, Runnable none, Consumer<Outcome<List<String>>> done) {
            store.children(path, watchOf(path), noting(path, done));
        }

        private Runnable watchOf(String path) {
            return watched.contains(path) ? NO_WATCH : () -> onChange(path);
        }

        private <T> Consumer<Outcome<T>> noting(String path, Consumer<Outcome<T>> done) {
            boolean setsWatch = watched.add(path);
            return session.bind(outcome -> {
                if (setsWatch && !outcome.isDone()) {
                    watched.remove(path);
                }
                done.accept(outcome);
            });
        }

        @Override
        public boolean readsLocally() {
            return true;
        }
    }
}
