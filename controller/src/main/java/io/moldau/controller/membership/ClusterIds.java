package io.moldau.controller.membership;

import io.moldau.controller.store.ClusterIdNode;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Reads the id of the cluster that a store belongs to, or creates it for a new cluster. */
public final class ClusterIds {

    private ClusterIds() {}

    /** Reads the cluster's id; when there is none, creates one, or reads the one that another broker created first. */
    public static void getOrCreate(MetadataStore store, RandomGenerator random, Consumer<Outcome<String>> done) {
        get(store, () -> create(store, random, done), done);
    }

    /** Reads the cluster's id; when there is none, runs {@code onNone} in place of {@code done}. */
    static void get(MetadataStore store, Runnable onNone, Consumer<Outcome<String>> done) {
        store.read(StorePaths.CLUSTER_ID, outcome -> {
            if (outcome.isDone() && outcome.value().isEmpty()) {
                onNone.run();
            } else {
                done.accept(outcome.map(Optional::orElseThrow).map(node -> ClusterIdNode.decode(node.data())));
            }
        });
    }

    private static void create(MetadataStore store, RandomGenerator random, Consumer<Outcome<String>> done) {
        String id = newId(random);
        store.commit(List.of(StoreOp.create(StorePaths.CLUSTER_ID, ClusterIdNode.encode(id))), outcome -> {
            if (outcome.failedWith(StoreError.NODE_EXISTS)) {
                getOrCreate(store, random, done);
            } else {
                done.accept(outcome.map(created -> id));
            }
        });
    }

    /** An id that does not begin with a dash: on a command line it would look like an option. */
    private static String newId(RandomGenerator random) {
        String id;
        do {
            id = new Uuid(random.nextLong(), random.nextLong()).toString();
        } while (id.startsWith("-"));
        return id;
    }
}
