package io.moldau.controller.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.moldau.controller.cluster.TopicDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * {@code /moldau_digest}: the digest that the topics have once the controller's latest decision is stored. Each
 * transaction of that decision writes it. Kafka and releases up to 0.8.0 neither read nor write the node, so it holds only for its
 * controller epoch.
 *
 * @param brokerEpoch the highest of the brokers that were live
 */
public record DigestNode(int controllerId, int controllerEpoch, long brokerEpoch, TopicDigest topics) {

    /** Outside {@code /moldau}, so that no migration or backup copies it. */
    public static final String PATH = "/moldau_digest";

    private static final int VERSION = 1;

    /**
     * The transaction that leaves an empty node with this broker's ACLs. Kafka's tool for ACLs does not know the node.
     *
     * @param fence checks the controller epoch
     */
    public static List<StoreOp> replacement(StoreOp fence, boolean exists) {
        StoreOp create = StoreOp.create(PATH, StoreOp.NO_DATA);
        return exists ? List.of(fence, new StoreOp.Delete(PATH, StoreOp.ANY_VERSION), create) : List.of(fence, create);
    }

    public byte[] encode() {
        ObjectNode node = Json.versioned(VERSION)
                .put("controller", controllerId)
                .put("controller_epoch", controllerEpoch)
                .put("broker_epoch", brokerEpoch);
        topics.sums().forEach(node.putArray("sums")::add);
        return Json.bytes(node);
    }

    /** Empty for a node that is new, malformed or of another version: it confirms nothing. */
    public static Optional<DigestNode> decode(byte[] data) {
        try {
            JsonNode root = Json.parse(PATH, data);
            if (Json.requiredInt(PATH, root, "version") != VERSION) {
                return Optional.empty();
            }
            int controller = Json.requiredInt(PATH, root, "controller");
            int epoch = Json.requiredInt(PATH, root, "controller_epoch");
            List<Long> sums = new ArrayList<>();
            root.path("sums").forEach(sum -> sums.add(sum.longValue()));
            return TopicDigest.of(sums)
                    .map(topics -> new DigestNode(
                            controller, epoch, root.path("broker_epoch").asLong(-1), topics));
        } catch (MalformedNodeException e) {
            return Optional.empty();
        }
    }
}
