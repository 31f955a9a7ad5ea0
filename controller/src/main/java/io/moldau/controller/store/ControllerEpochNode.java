package io.moldau.controller.store;

import io.moldau.controller.cluster.BrokerFact;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/**
 * {@code /controller_epoch}: the controller epoch as a decimal number; each election raises it.
 *
 * <p>Each further line is a {@link BrokerFact} that the partitions' states may still lack, the oldest first. Kafka and
 * releases up to 0.9.0 cannot read such a node, so none of them becomes the controller and elects from an outdated ISR.
 */
public final class ControllerEpochNode {

    private ControllerEpochNode() {}

    public static byte[] encode(int epoch) {
        return encode(epoch, List.of());
    }

    public static byte[] encode(int epoch, List<BrokerFact> facts) {
        StringBuilder text = new StringBuilder().append(epoch);
        facts.forEach(fact -> text.append('\n').append(FactText.encode(fact)));
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    public static int decode(byte[] data) {
        try {
            return Integer.parseInt(lines(data).findFirst().orElse("").trim());
        } catch (NumberFormatException e) {
            throw new MalformedNodeException("controller epoch is not a number", e);
        }
    }

    /**
     * The facts in their order.
     *
     * @throws MalformedNodeException if a line is none
     */
    public static List<BrokerFact> facts(byte[] data) {
        return lines(data).skip(1).map(FactText::decode).toList();
    }

    private static Stream<String> lines(byte[] data) {
        return new String(data, StandardCharsets.UTF_8).trim().lines();
    }
}
