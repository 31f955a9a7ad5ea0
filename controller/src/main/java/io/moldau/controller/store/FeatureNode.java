package io.moldau.controller.store;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.function.Consumer;

/**
 * Kafka's node of finalized features (KIP-584). A Kafka broker reports the version of this node to its clients as the
 * epoch of the features.
 */
public final class FeatureNode {

    public static final String PATH = "/feature";

    private static final int ENABLED = 1;

    private FeatureNode() {}

    /**
     * Makes sure that the features of a Kafka broker that joins the cluster overrule those with epoch 0. Keeps the
     * content of the node. On the store's loop.
     *
     * @param done receives false if the store did not answer, or another broker changed the node meanwhile
     */
    public static void raiseEpochAboveZero(MetadataStore store, Consumer<Boolean> done) {
        store.read(PATH, read -> {
            if (!read.isDone()
                    || read.value().filter(node -> node.version() > 0).isPresent()) {
                done.accept(read.isDone());
                return;
            }
            List<StoreOp> ops = read.value()
                    .map(node -> List.<StoreOp>of(StoreOp.set(PATH, node.data(), 0)))
                    .orElseGet(() -> List.of(StoreOp.create(PATH, noFeatures()), StoreOp.set(PATH, noFeatures(), 0)));
            store.commit(ops, written -> done.accept(written.isDone()));
        });
    }

    /** Whether the last Kafka controller ran with an inter-broker protocol below 3.3; false if the node is malformed. */
    public static boolean isOfOldController(StoredNode node) {
        try {
            return Json.parse(PATH, node.data()).path("version").asInt() == 1;
        } catch (MalformedNodeException e) {
            return false;
        }
    }

    private static byte[] noFeatures() {
        ObjectNode root = Json.versioned(2);
        root.putObject("features");
        return Json.bytes(root.put("status", ENABLED));
    }
}
