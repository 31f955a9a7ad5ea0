package io.moldau.controller.store;

import com.fasterxml.jackson.databind.JsonNode;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.LeaderRecoveryState;
import io.moldau.protocol.api.TopicPartition;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * {@code /brokers/topics/<t>/partitions/<p>/state}: a partition's leader and ISR. Its version is the partition epoch.
 */
public final class PartitionStateNode {

    /** Kafka has no such fields and ignores them. */
    private static final String LAST_IN_SYNC = "moldau_last_in_sync";

    private static final String UNCLEAN_EPOCH = "moldau_unclean_epoch";
    private static final String RESTART_EPOCH = "moldau_restart_epoch";

    private PartitionStateNode() {}

    /** Without a tree of JSON: there are only numbers, and a failover writes each partition. */
    public static byte[] encode(LeaderAndIsr leadership) {
        StringBuilder json = new StringBuilder(128)
                .append("{\"version\":1,\"leader\":")
                .append(leadership.leader())
                .append(",\"leader_epoch\":")
                .append(leadership.leaderEpoch())
                .append(",\"controller_epoch\":")
                .append(leadership.controllerEpoch());
        append(json, "isr", leadership.isr());
        if (leadership.recoveryState() != LeaderRecoveryState.RECOVERED) {
            json.append(",\"leader_recovery_state\":")
                    .append(leadership.recoveryState().id());
        } else if (leadership.uncleanEpoch() >= 0) {
            json.append(",\"" + UNCLEAN_EPOCH + "\":").append(leadership.uncleanEpoch());
        }
        if (leadership.restartEpoch() >= 0) {
            json.append(",\"" + RESTART_EPOCH + "\":").append(leadership.restartEpoch());
        }
        if (!leadership.lastInSync().isEmpty()) {
            append(json, LAST_IN_SYNC, leadership.lastInSync());
        }
        return json.append('}').toString().getBytes(StandardCharsets.US_ASCII);
    }

    private static void append(StringBuilder json, String field, List<Integer> brokers) {
        json.append(",\"").append(field).append("\":[");
        for (int i = 0; i < brokers.size(); i++) {
            json.append(i == 0 ? "" : ",").append(brokers.get(i).intValue());
        }
        json.append(']');
    }

    public static LeaderAndIsr decode(TopicPartition partition, StoredNode node) {
        String what = "state of " + partition;
        JsonNode root = Json.parse(what, node.data());
        try {
            return new LeaderAndIsr(
                    Json.requiredInt(what, root, "leader"),
                    Json.requiredInt(what, root, "leader_epoch"),
                    Json.intList(what, root.path("isr")),
                    LeaderRecoveryState.forId(root.path("leader_recovery_state").asInt(0)),
                    node.version(),
                    Json.requiredInt(what, root, "controller_epoch"),
                    root.has(LAST_IN_SYNC) ? Json.intList(what, root.path(LAST_IN_SYNC)) : List.of(),
                    root.path(UNCLEAN_EPOCH).asInt(-1),
                    root.path(RESTART_EPOCH).asInt(-1));
        } catch (IllegalArgumentException e) {
            throw new MalformedNodeException(what + " has an unknown recovery state", e);
        }
    }
}
