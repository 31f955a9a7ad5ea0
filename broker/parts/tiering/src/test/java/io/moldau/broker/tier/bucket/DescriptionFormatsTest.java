package io.moldau.broker.tier.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.store.RemoteWriterNode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Samples of what releases store. Never change one. */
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

    @Test
    void aClustersFileHasShareGroupsAndLevels() {
        assertStoredAs(
                new ClusterFile(
                        1,
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(new ClusterFile.Offset("queue", "orders", 1, 7, 9)),
                        Map.of("queue", Map.of("share.isolation.level", "read_committed")),
                        Map.of("share.version", 1)),
                """
                {"version":1,"topics":[],"acls":[],"quotas":[],"offsets":[],\
                "shareOffsets":[{"group":"queue","topic":"orders","partition":1,"offset":7,"committedMs":9}],\
                "groups":{"queue":{"share.isolation.level":"read_committed"}},\
                "levels":{"share.version":1},"checksum":"ee1d299f"}""");
    }

    @Test
    void theWritersTokenInTheBucket() {
        assertStoredAs(new WriterFile(1, 7, "00c0ffee00c0ffee", "broker 1", "broker 2", 2, true, 3, 0, List.of()), """
                {"version":1,"sequence":7,"token":"00c0ffee00c0ffee","holder":"broker 1","rival":"broker 2",\
                "era":2,"disksWin":true,"takeOvers":3,"checksum":"27a4e49a"}""");
    }

    @Test
    void theSitesOfTheWritersBrokers() {
        var site = new Site(1, "s3://b/p", "b1:9092", "zk:2181", List.of("/data"));
        assertStoredAs(new WriterFile(1, 7, "00", "broker 1", "", 1, false, 0, 6, List.of(site)), """
                {"version":1,"sequence":7,"token":"00","holder":"broker 1","rival":"","era":1,"disksWin":false,\
                "takeOvers":0,"vouched":6,"sites":[{"broker":1,"bucket":"s3://b/p","address":"b1:9092",\
                "store":"zk:2181","logDirs":["/data"]}],"checksum":"1f288629"}""");
    }

    @Test
    void theWritersTokensInTheMetadataStore() {
        byte[] sample = "{\"version\":1,\"era\":2,\"sequence\":7,\"tokens\":[\"00c0ffee00c0ffee\"]}".getBytes(UTF_8);
        var node = new RemoteWriterNode(2, 7, List.of("00c0ffee00c0ffee"));

        assertThat(RemoteWriterNode.decode(sample)).isEqualTo(node);
        assertThat(node.encode()).isEqualTo(sample);
    }

    private static void assertStoredAs(Record value, String sample) {
        Record read = BucketJson.read("sample", sample.getBytes(UTF_8), value.getClass(), 1);
        assertThat(read).isEqualTo(value);
        assertThat(new String(BucketJson.write(value), UTF_8)).isEqualTo(sample);
    }
}
