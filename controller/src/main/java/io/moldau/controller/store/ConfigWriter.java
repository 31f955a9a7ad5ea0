package io.moldau.controller.store;

import io.moldau.controller.cluster.ConfigEntity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Changes the settings of one entity and notifies every broker, in one transaction. Any broker may do so. */
public final class ConfigWriter {

    /** The maximum number of attempts for a change that keeps losing races with other brokers. */
    private static final int MAX_ATTEMPTS = 10;

    private final MetadataStore store;

    public ConfigWriter(MetadataStore store) {
        this.store = store;
    }

    /**
     * Replaces an entity's settings.
     *
     * @param change computes the new settings from those in the store, once for each attempt. It must not throw: to
     *     change nothing, it returns the settings that it received
     * @param done receives the settings that are now in the store
     */
    public void change(
            ConfigEntity entity,
            UnaryOperator<Map<String, String>> change,
            Consumer<Outcome<Map<String, String>>> done) {
        change(entity, Map::of, change, done);
    }

    /**
     * Replaces an entity's settings.
     *
     * @param ifMissing stands for the stored ones if there is no node. It is asked after the read, since earlier answers
     *     may still show that the entity was deleted
     */
    public void change(
            ConfigEntity entity,
            Supplier<Map<String, String>> ifMissing,
            UnaryOperator<Map<String, String>> change,
            Consumer<Outcome<Map<String, String>>> done) {
        attempt(entity, node -> change.apply(node.orElseGet(ifMissing)), done, MAX_ATTEMPTS);
    }

    private void attempt(
            ConfigEntity entity,
            Function<Optional<Map<String, String>>, Map<String, String>> change,
            Consumer<Outcome<Map<String, String>>> done,
            int attemptsLeft) {
        String path = StorePaths.config(entity);
        store.read(path, outcome -> {
            Outcome<Map<String, String>> stored = outcome.map(node ->
                    node.map(n -> ConfigNode.decode(entity.path(), n.data())).orElse(Map.of()));
            if (!stored.isDone()) {
                done.accept(stored);
                return;
            }
            Optional<StoredNode> node = outcome.value();
            Map<String, String> before = stored.value();
            Map<String, String> after = change.apply(node.map(present -> before));
            if (after.equals(before)) {
                done.accept(Outcome.done(before));
                return;
            }
            byte[] data = ConfigNode.encode(after);
            Optional<String> tooLarge = TransactionSize.problemOf("the settings", data);
            if (tooLarge.isPresent()) {
                done.accept(Outcome.refused(StoreError.FAILED, tooLarge.get()));
                return;
            }
            StoreOp write =
                    node.isPresent() ? StoreOp.set(path, data, node.get().version()) : StoreOp.create(path, data);
            store.commit(List.of(write, ConfigChangeNode.notification(entity)), written -> {
                boolean raced =
                        written.failedWith(StoreError.BAD_VERSION) || written.failedWith(StoreError.NODE_EXISTS);
                boolean ofClients = entity.kind().isOfClients();

                if (raced && attemptsLeft > 1) {
                    attempt(entity, change, done, attemptsLeft - 1);
                } else if (ofClients && written.failedWith(StoreError.NO_NODE) && attemptsLeft > 1) {
                    createParents(entity);
                    attempt(entity, change, done, attemptsLeft - 1);
                } else if (ofClients && written.isDone() && after.isEmpty()) {
                    // The caller applies the result, so it must not arrive after that of a later change.
                    deleteIfEmpty(entity);
                    done.accept(Outcome.done(after));
                } else {
                    done.accept(written.map(results -> after));
                }
            });
        });
    }

    /** The store keeps the order of requests, so the next attempt finds these nodes, or reports what is wrong. */
    private void createParents(ConfigEntity entity) {
        parent(entity).ifPresent(parent -> {
            createParents(parent);
            store.commit(List.of(StoreOp.create(StorePaths.config(parent), StoreOp.NO_DATA)), ignored -> {});
        });
    }

    /**
     * Deletes a node without settings and children, then its parents likewise: clients come and go, and their nodes
     * must not accumulate. A failure is harmless: an empty node is equivalent to a missing one.
     */
    private void deleteIfEmpty(ConfigEntity entity) {
        String path = StorePaths.config(entity);
        store.read(path, read -> {
            Outcome<Optional<StoredNode>> empty = read.map(node ->
                    node.filter(n -> ConfigNode.decode(entity.path(), n.data()).isEmpty()));
            if (!empty.isDone() || empty.value().isEmpty()) {

                return;
            }
            StoreOp delete = new StoreOp.Delete(path, empty.value().get().version());
            store.commit(
                    List.of(delete),
                    deleted -> parent(entity).filter(parent -> deleted.isDone()).ifPresent(this::deleteIfEmpty));
        });
    }

    private static Optional<ConfigEntity> parent(ConfigEntity entity) {
        int slash = entity.name().lastIndexOf('/');
        return slash < 0
                ? Optional.empty()
                : Optional.of(new ConfigEntity(entity.kind(), entity.name().substring(0, slash)));
    }
}
