package io.moldau.broker.tier.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Samples of what release 0.7.0 stores. Never change one. */
class DescriptionFormatsTest {
    private static final String TOPIC = """
            {"version":1,"name":"orders","id":"WHEP_h80MXjLnF0PssS9Fg","clusterId":"yJsKm9pkorz56fLsbTQOMg",\
            "partitions":3,"replicationFactor":2,"settings":{"remote.storage.enable":"true"},\
            "inherited":{"retention.ms":"-1"}}""";

    private static final String CLUSTER = "{\"version\":1,\"topics\":[" + TOPIC + """
            ],"acls":[{"resourceType":2,"resourceName":"orders","patternType":3,"principal":"User:alice","host":"*",\
            "operation":3,"permission":3}],\
            "quotas":[{"entity":{"user":"alice"},"key":"producer_byte_rate","value":1024.0}],\
            "offsets":[{"group":"billing","topic":"orders","partition":1,"offset":7,"committedMs":1700000000000}]}""";

    private static final TopicFile ORDERS = new TopicFile(
            1,
            "orders",
            "WHEP_h80MXjLnF0PssS9Fg",
            "yJsKm9pkorz56fLsbTQOMg",
            3,
            2,
            new TreeMap<>(Map.of("remote.storage.enable", "true")),
            new TreeMap<>(Map.of("retention.ms", "-1")));

    @Test
    void aTopicsFileIsRead() {
        assertThat(BucketJson.read("topic", TOPIC.getBytes(UTF_8), TopicFile.class, TopicFile.VERSION))
                .isEqualTo(ORDERS);
    }

    @Test
    void aClustersFileIsRead() {
        assertThat(BucketJson.read("cluster", CLUSTER.getBytes(UTF_8), ClusterFile.class, ClusterFile.VERSION))
                .isEqualTo(new ClusterFile(
                        1,
                        List.of(ORDERS),
                        List.of(new ClusterFile.Acl(
                                (byte) 2, "orders", (byte) 3, "User:alice", "*", (byte) 3, (byte) 3)),
                        List.of(new ClusterFile.Quota(Map.of("user", "alice"), "producer_byte_rate", 1024)),
                        List.of(new ClusterFile.Offset("billing", "orders", 1, 7, 1_700_000_000_000L))));
    }
}
