package io.moldau.compat.group;

import static org.awaitility.Awaitility.await;

import io.moldau.process.Limits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.ConsumerGroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.VoidDeserializer;

/**
 * The group {@code shop} of the consumer protocol, with two static members on the two partitions of {@code orders}. The
 * member {@code first} has stopped polling, and so keeps {@code orders-1} from {@code second}.
 */
final class HeldUpGroup implements AutoCloseable {

    /** Members hear of their targets at once. For brokers of both kinds. */
    static final Map<String, String> BROKER_SETTINGS =
            Map.of("group.consumer.min.heartbeat.interval.ms", "100", "group.consumer.heartbeat.interval.ms", "100");

    private static final String NAME = "shop";
    private static final TopicPartition KEPT = new TopicPartition("orders", 0);
    private static final Duration POLL = Duration.ofMillis(20);

    private final String bootstrap;
    private final Admin admin;
    private final List<KafkaConsumer<Void, Void>> members = new ArrayList<>();

    private HeldUpGroup(String bootstrap) {
        this.bootstrap = bootstrap;
        this.admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
    }

    /** Creates the topic and the group, and returns when the reconciliation is held up. */
    static HeldUpGroup create(String bootstrap) throws ExecutionException, InterruptedException {
        HeldUpGroup group = new HeldUpGroup(bootstrap);
        group.admin
                .createTopics(List.of(new NewTopic(KEPT.topic(), 2, (short) 1)))
                .all()
                .get();
        KafkaConsumer<Void, Void> first = group.add("first");
        await().atMost(Limits.HANG).pollInSameThread().until(() -> {
            first.poll(POLL);
            return first.assignment().size() == 2;
        });
        first.commitSync(Map.of(KEPT, new OffsetAndMetadata(0, Optional.of(0), "")));
        KafkaConsumer<Void, Void> second = group.add("second");
        await().atMost(Limits.HANG).pollInSameThread().until(() -> {
            second.poll(POLL);
            return group.state() == ConsumerGroupState.RECONCILING;
        });
        return group;
    }

    private KafkaConsumer<Void, Void> add(String name) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("group.id", NAME);
        settings.put("group.protocol", "consumer");
        // It orders static members by their instance ids, so the targets are the same in each run.
        settings.put("group.remote.assignor", "range");
        settings.put("group.instance.id", name);
        settings.put("client.id", name);
        settings.put("enable.auto.commit", "false");
        settings.put("max.poll.interval.ms", 10 * Limits.HANG_MS);
        var member = new KafkaConsumer<>(settings, new VoidDeserializer(), new VoidDeserializer());
        // With a listener a member releases partitions only while it polls.
        member.subscribe(List.of(KEPT.topic()), new ConsumerRebalanceListener() {
            @Override
            public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}

            @Override
            public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
        });
        members.add(member);
        return member;
    }

    private ConsumerGroupState state() throws ExecutionException, InterruptedException {
        return admin.describeConsumerGroups(List.of(NAME))
                .all()
                .get()
                .values()
                .iterator()
                .next()
                .state();
    }

    /** Lets both members poll until each has its partition. */
    void settle() {
        await().atMost(Limits.HANG).pollInSameThread().until(() -> {
            members.forEach(member -> member.poll(POLL));
            return members.stream().allMatch(member -> member.assignment().size() == 1);
        });
    }

    /** Closes the members, which keep their places because they are static. */
    void leave() {
        members.forEach(member -> member.close(Limits.HANG));
        members.clear();
    }

    /** Removes the members that have left, as an administrator does. */
    void removeMembers() throws ExecutionException, InterruptedException {
        var both = List.of(new MemberToRemove("first"), new MemberToRemove("second"));
        admin.removeMembersFromConsumerGroup(NAME, new RemoveMembersFromConsumerGroupOptions(both))
                .all()
                .get();
    }

    @Override
    public void close() {
        leave();
        admin.close();
    }
}
