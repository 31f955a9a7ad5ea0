package io.moldau.controller.store;

import com.fasterxml.jackson.databind.JsonNode;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.List;

/** {@code /admin/preferred_replica_election}: the partitions whose preferred leaders a tool wants elected. */
public final class PreferredElectionNode {

    public static final String PATH = "/admin/preferred_replica_election";

    private PreferredElectionNode() {}

    /** The partitions; throws {@link MalformedNodeException} if the data is no such list. */
    public static List<TopicPartition> decode(byte[] data) {
        String what = "election";
        JsonNode listed = Json.parse(what, data).path("partitions");
        if (!listed.isArray()) {
            throw new MalformedNodeException(what + " has no list of partitions");
        }
        List<TopicPartition> partitions = new ArrayList<>(listed.size());
        for (JsonNode partition : listed) {
            partitions.add(new TopicPartition(
                    Json.requiredText(what, partition, "topic"), Json.requiredInt(what, partition, "partition")));
        }
        return partitions;
    }
}
