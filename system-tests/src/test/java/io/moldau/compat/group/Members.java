package io.moldau.compat.group;

import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.VoidDeserializer;
import org.awaitility.Awaitility;

/** A stable group of two Kafka consumers, one of them static, with committed offsets. */
final class Members implements AutoCloseable {

    private final String bootstrap;
    private final String group;
    private final List<KafkaConsumer<Void, Integer>> consumers = new ArrayList<>();

    private Members(String bootstrap, String group) {
        this.bootstrap = bootstrap;
        this.group = group;
    }

    /**
     * Joins the group, waits until each member has half of the topic, and commits offsets of the first two partitions.
     */
    static Members join(String bootstrap, String group, String topic) {
        Members members = new Members(bootstrap, group);
        members.add(topic, Map.of("client.id", "first", "group.instance.id", "till"));
        members.add(topic, Map.of("client.id", "second"));
        Awaitility.await("a settled group").atMost(Limits.HANG).until(() -> {
            members.consumers.forEach(consumer -> consumer.poll(Duration.ofMillis(50)));
            return members.consumers.stream()
                    .allMatch(consumer -> consumer.assignment().size() == 2);
        });
        for (KafkaConsumer<Void, Integer> consumer : members.consumers) {
            Set<TopicPartition> assigned = consumer.assignment();
            assigned.stream()
                    .filter(partition -> partition.partition() < 2)
                    .forEach(partition -> consumer.commitSync(
                            Map.of(partition, new OffsetAndMetadata(10 + partition.partition(), "half"))));
        }
        return members;
    }

    private void add(String topic, Map<String, Object> memberSettings) {
        var consumer = KafkaClients.of(memberSettings)
                .with("bootstrap.servers", bootstrap)
                .with("group.id", group)
                .with("enable.auto.commit", "false")
                .with("auto.offset.reset", "earliest")
                .consumer(new VoidDeserializer(), new IntegerDeserializer());
        consumer.subscribe(List.of(topic));
        consumers.add(consumer);
    }

    /**
     * Closes the members, and removes the static one, which would otherwise stay in the group until its session
     * timeout.
     */
    void leave() throws Exception {
        close();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            admin.removeMembersFromConsumerGroup(group, new RemoveMembersFromConsumerGroupOptions())
                    .all()
                    .get();
        }
    }

    @Override
    public void close() {
        consumers.forEach(consumer -> consumer.close(Limits.HANG));
        consumers.clear();
    }
}
