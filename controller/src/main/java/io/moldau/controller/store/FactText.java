package io.moldau.controller.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.moldau.controller.cluster.BrokerFact;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;

/** A {@link BrokerFact} as one line of JSON, in the store and on the wire. */
public final class FactText {

    private static final int VERSION = 1;
    private static final String WHAT = "a fact";

    private FactText() {}

    public static String encode(BrokerFact fact) {
        ObjectNode node = Json.versioned(VERSION);
        if (fact instanceof BrokerFact.Death death) {
            node.put("controller_epoch", death.controllerEpoch());
            node.set("dead", Json.ints(death.dead()));
            node.set("stopping", Json.ints(death.stopping()));
        } else if (fact instanceof BrokerFact.Return back) {
            node.put("controller_epoch", back.controllerEpoch()).put("returned", back.broker());
            ObjectNode topics = node.putObject("partitions");
            back.partitions()
                    .forEach((topic, bits) ->
                            topics.put(topic, Base64.getEncoder().encodeToString(bits.toByteArray())));
        }
        return new String(Json.bytes(node), StandardCharsets.UTF_8);
    }

    /**
     * Reads a line.
     *
     * @throws MalformedNodeException also for another version
     */
    public static BrokerFact decode(String text) {
        JsonNode root = Json.parse(WHAT, text.getBytes(StandardCharsets.UTF_8));
        if (Json.requiredInt(WHAT, root, "version") != VERSION) {
            throw new MalformedNodeException(WHAT + " has a version that this release does not know");
        }
        int epoch = Json.requiredInt(WHAT, root, "controller_epoch");
        if (root.has("dead")) {
            return new BrokerFact.Death(
                    epoch, Json.intList(WHAT, root.path("dead")), Json.intList(WHAT, root.path("stopping")));
        }
        Map<String, BitSet> partitions = new TreeMap<>();
        root.path("partitions").properties().forEach(topic -> partitions.put(topic.getKey(), bits(topic.getValue())));
        return new BrokerFact.Return(epoch, Json.requiredInt(WHAT, root, "returned"), partitions);
    }

    private static BitSet bits(JsonNode text) {
        try {
            return BitSet.valueOf(Base64.getDecoder().decode(text.asText()));
        } catch (IllegalArgumentException e) {
            throw new MalformedNodeException("the partitions of " + WHAT + " are not in Base64", e);
        }
    }
}
