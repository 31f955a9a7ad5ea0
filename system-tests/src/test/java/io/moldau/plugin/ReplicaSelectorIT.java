package io.moldau.plugin;

import static io.moldau.process.AccessRules.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.example.plugins.FollowerSelector;
import io.moldau.process.BrokerKind;
import io.moldau.process.Cluster;
import io.moldau.process.KafkaClients;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A replica selector sees the same arguments on Kafka and on Moldau, and moves the consumer of an idle partition. */
@Tag("chaos")
class ReplicaSelectorIT {

    @Test
    void bothBrokersAskAlikeAndFollowTheAnswer() throws Exception {
        List<String> expected = session(BrokerKind.KAFKA);
        assertThat(expected).anyMatch(call -> call.startsWith("select t-0 west reader"));
        assertThat(session(BrokerKind.MOLDAU)).isEqualTo(expected);
    }

    private static List<String> session(BrokerKind kind) throws Exception {
        try (Cluster cluster = Cluster.start("ReplicaSelectorIT", broker -> {})) {
            for (int id : List.of(1, 2)) {
                cluster.add(
                        kind,
                        id,
                        broker -> broker.withPlugins(OwnPlugins.jar())
                                .with("broker.rack", "rack" + id)
                                .with("replica.selector.class", FollowerSelector.class.getName()));
            }
            try (Admin admin = cluster.admin();
                    var producer = KafkaClients.at(cluster.bootstrap()).producer();
                    var consumer = KafkaClients.at(cluster.bootstrap())
                            .with("client.id", "reader")
                            .with("client.rack", "west")
                            .consumer()) {
                admin.createTopics(List.of(new NewTopic("t", Map.of(0, List.of(1, 2)))))
                        .all()
                        .get();
                producer.send(new ProducerRecord<>("t", "first")).get();
                TopicPartition partition = new TopicPartition("t", 0);
                consumer.assign(List.of(partition));
                consumer.seek(partition, 1);
                eventually(() -> {
                    assertThat(consumer.poll(Duration.ofMillis(200))).isEmpty();
                    assertThat(consumer.metrics().values())
                            .filteredOn(metric -> metric.metricName().name().equals("preferred-read-replica"))
                            .anyMatch(metric -> metric.metricValue().equals(2));
                });
                producer.send(new ProducerRecord<>("t", "second")).get();
                eventually(
                        () -> assertThat(consumer.poll(Duration.ofMillis(200))).hasSize(1));
            }
            cluster.broker(1).stop();
            cluster.broker(1).assertNoDefect();
            return OwnPlugins.calls(cluster.broker(1), "selector").stream()
                    .distinct()
                    .toList();
        }
    }
}
