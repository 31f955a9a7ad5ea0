package io.moldau.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.GroupListing;
import io.moldau.broker.coordinator.group.GroupCounts;
import io.moldau.broker.partition.Role;
import io.moldau.broker.snapshot.BrokerSnapshot;
import io.moldau.broker.snapshot.LogDirRow;
import io.moldau.broker.snapshot.ReplicaRow;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.GroupLag;
import io.moldau.report.PartitionLag;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateMetricsTest {

    private static final TopicPartition LED = new TopicPartition("orders", 0);
    private static final TopicPartition FOLLOWED = new TopicPartition("orders", 1);

    @TempDir
    private Path directory;

    private String text() {
        BrokerSnapshot snapshot = new BrokerSnapshot(
                Map.of(
                        LED,
                        replica(LED, new Role.Leader(4, 2, List.of(2, 1), List.of(1))),
                        FOLLOWED,
                        replica(FOLLOWED, new Role.Follower(4, 2, 2))),
                List.of(new LogDirRow(directory.toString(), true), new LogDirRow("/no/such", false)),
                new GroupCounts(Map.of(), 0),
                List.of(),
                Optional.empty());
        List<GroupLag> lags = List.of(new GroupLag(
                new GroupListing("read\"ers", "Stable", "consumer", "classic", 1),
                List.of(
                        new PartitionLag(LED, 5L, 9L, 4L, 30L),
                        new PartitionLag(new TopicPartition("gone", 0), 5L, null, null, null)),
                false));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        MetricsWriter out = new MetricsWriter(bytes);
        StateMetrics.write(1, snapshot, lags, out);
        out.flush();
        return bytes.toString(StandardCharsets.UTF_8);
    }

    private static ReplicaRow replica(TopicPartition id, Role role) {
        return new ReplicaRow(id, null, role, 1, "/d", true, 100, 1, 3, 8, 8, 9, 0, 0, Long.MAX_VALUE, false, null);
    }

    @Test
    void aBrokerShowsWhatItLeads() {
        assertThat(text())
                .contains(
                        "kafka_topic_partition_current_offset{topic=\"orders\",partition=\"0\"} 8\n",
                        "kafka_topic_partition_oldest_offset{topic=\"orders\",partition=\"0\"} 3\n",
                        "kafka_topic_partition_leader{topic=\"orders\",partition=\"0\"} 1\n",
                        "kafka_topic_partition_leader_is_preferred{topic=\"orders\",partition=\"0\"} 0\n",
                        "kafka_topic_partition_replicas{topic=\"orders\",partition=\"0\"} 2\n",
                        "kafka_topic_partition_in_sync_replica{topic=\"orders\",partition=\"0\"} 1\n",
                        "kafka_topic_partition_under_replicated_partition{topic=\"orders\",partition=\"0\"} 1\n")
                .doesNotContain("partition=\"1\"", "kafka_brokers");
    }

    @Test
    void theLagOfGroupsIsInRecordsAndInSeconds() {
        String labels = "{consumergroup=\"read\\\"ers\",topic=\"orders\",partition=\"0\"}";

        assertThat(text())
                .contains(
                        "kafka_consumergroup_current_offset" + labels + " 5\n",
                        "kafka_consumergroup_lag" + labels + " 4\n",
                        "kafka_consumergroup_lag_seconds" + labels + " 30\n",
                        "kafka_consumergroup_current_offset{consumergroup=\"read\\\"ers\",topic=\"gone\"")
                .doesNotContain("lag{consumergroup=\"read\\\"ers\",topic=\"gone\"");
    }

    @Test
    void hasTheNamesAndLabelsOfKMinion() {
        assertThat(text())
                .contains(
                        "kminion_kafka_consumer_group_topic_partition_lag"
                                + "{group_id=\"read\\\"ers\",partition_id=\"0\",topic_name=\"orders\"} 4\n",
                        "kminion_kafka_topic_log_dir_size_total_bytes{topic_name=\"orders\"} 200\n");
    }

    @Test
    void disksThatAnswerHaveTheirSize() {
        assertThat(text())
                .containsPattern("moldau_log_dir_free_bytes\\{logDirectory=\"" + directory + "\"} \\d+\n")
                .containsPattern("moldau_log_dir_total_bytes\\{logDirectory=\"" + directory + "\"} [1-9]\\d*\n")
                .doesNotContain("/no/such");
    }
}
