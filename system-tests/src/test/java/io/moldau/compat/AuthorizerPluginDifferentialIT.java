package io.moldau.compat;

import static io.moldau.process.AccessRules.allow;
import static io.moldau.process.SecuredListeners.login;
import static org.assertj.core.api.Assertions.assertThat;

import com.example.plugins.RecordingAuthorizer;
import io.moldau.plugin.OwnPlugins;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.DirectConnection;
import io.moldau.process.Limits;
import io.moldau.process.SecuredListeners;
import io.moldau.process.SecuredListeners.Listener;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An authorizer of the test's own gets the same calls from Apache Kafka 3.9.2 and from the broker under test. */
@Tag("chaos")
class AuthorizerPluginDifferentialIT {

    /** With everything, with the resources of its name, and with one operation. */
    private static final List<String> USERS = List.of("all", "own", "only-describe", "only-write", "only-read");

    /** The differences that the manual lists. */
    private static final List<String> KNOWN = List.of(
            // Of DESCRIBE and DELETE, the second is asked only if it matters.
            "Kafka: \\S+ DELETE_TOPICS (DESCRIBE|DELETE) .*",
            // A request asks each question once, so DESCRIBE is not repeated among the authorized operations.
            "Kafka: \\S+ (METADATA|DESCRIBE_CLUSTER|DESCRIBE_GROUPS) DESCRIBE \\S+ \\S+ x1",
            // DescribeTopicPartitions tells the operations on a missing topic too, as it does in Kafka with KRaft.
            "Moldau: \\S+ METADATA \\S+ TOPIC \\S+-missing x1");

    private static final Pattern LISTING =
            Pattern.compile("^((LIST_TRANSACTIONS|DESCRIBE_DELEGATION_TOKEN) DESCRIBE .*) logIfDenied$");

    private final SecuredListeners listeners = new SecuredListeners(USERS.toArray(String[]::new));

    /** @param calls without their order and their number, which depend on when a client retries */
    private record Session(List<String> answers, List<String> life, Set<String> contexts, Set<String> calls) {}

    @Test
    void seesTheSameCallsAndArguments() throws Exception {
        Session kafka = run(BrokerKind.KAFKA);
        Session tested = run(BrokerKind.underTest());

        assertThat(tested.answers()).containsExactlyElementsOf(kafka.answers());
        assertThat(tested.life()).isEqualTo(kafka.life()).endsWith("close");
        assertThat(tested.contexts()).isEqualTo(kafka.contexts());
        assertThat(kafka.calls()).hasSizeGreaterThan(200);
        List<String> differences = Stream.concat(
                        only("Kafka", kafka.calls(), tested.calls()), only("Moldau", tested.calls(), kafka.calls()))
                .toList();
        assertThat(differences)
                .filteredOn(difference -> KNOWN.stream().noneMatch(difference::matches))
                .isEmpty();
    }

    /** Kafka with ZooKeeper lacks DescribeTopicPartitions, and audits what two listings leave out. */
    private static String comparable(String call) {
        return LISTING.matcher(call.replace("DESCRIBE_TOPIC_PARTITIONS", "METADATA"))
                .replaceFirst("$1");
    }

    private static Stream<String> only(String side, Set<String> calls, Set<String> others) {
        return calls.stream().filter(call -> !others.contains(call)).map(call -> side + ": " + call);
    }

    private Session run(BrokerKind kind) throws Exception {
        try (BrokerProcess broker = new BrokerProcess(kind, BrokerFixture.freshDirectory("AuthorizerPlugin-" + kind))) {
            listeners
                    .configure(broker)
                    .withPlugins(OwnPlugins.jar())
                    .with("authorizer.class.name", RecordingAuthorizer.class.getName())
                    .with("moldau.plugin.decision.ttl.ms", "0")
                    .with("example.key", "its value")
                    .start();
            List<String> answers = new ArrayList<>(administerAcls(broker));
            nameSeveralPartitions(broker);
            Set<String> contexts = new TreeSet<>();
            Set<String> calls = new TreeSet<>();
            for (String user : USERS) {
                answers.addAll(requestsOf(user, broker));
                contexts.addAll(OwnPlugins.calls(broker, user + ".context"));
                OwnPlugins.calls(broker, user).forEach(call -> calls.add(user + " " + comparable(call)));
            }
            broker.stop();
            broker.assertNoDefect();
            return new Session(answers, OwnPlugins.calls(broker, "authorizer"), contexts, calls);
        }
    }

    private List<String> requestsOf(String user, BrokerProcess broker) throws Exception {
        String name = user + "-own";
        Uuid topicId;
        try (Admin admin = listeners.admin(broker)) {
            topicId = admin.createTopics(List.of(new NewTopic(name, 1, (short) 1)))
                    .topicId(name)
                    .get();
            UserRequests.prepare(admin, settings(broker, SecuredListeners.ADMIN), name);
        }
        List<String> answers = new ArrayList<>();
        try (Admin admin = Admin.create(settings(broker, user))) {
            for (AdminRequest request : UserRequests.all(settings(broker, user), name, topicId)) {
                answers.add(user + ": " + request + ": " + request.answer(admin));
            }
        }
        return answers;
    }

    /** An authorizer learns how often a request names a resource. */
    private void nameSeveralPartitions(BrokerProcess broker) throws Exception {
        List<TopicPartition> partitions = List.of(new TopicPartition("wide", 0), new TopicPartition("wide", 1));
        try (Admin admin = Admin.create(settings(broker, "all"));
                DirectConnection client = new DirectConnection(settings(broker, "all"))) {
            admin.createTopics(List.of(new NewTopic("wide", 2, (short) 1)))
                    .all()
                    .get();
            admin.listOffsets(each(partitions, OffsetSpec.latest())).all().get();
            admin.deleteRecords(each(partitions, RecordsToDelete.beforeOffset(0)))
                    .all()
                    .get();
            admin.alterConsumerGroupOffsets("wide", each(partitions, new OffsetAndMetadata(0)))
                    .all()
                    .get();
            var topic = new ProduceRequestData.TopicProduceData().setName("wide");
            for (TopicPartition partition : partitions) {
                topic.partitionData()
                        .add(new ProduceRequestData.PartitionProduceData()
                                .setIndex(partition.partition())
                                .setRecords(
                                        MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]))));
            }
            var produce = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(Limits.HANG_MS);
            produce.topicData().add(topic);
            client.send(ProduceRequest.forCurrentMagic(produce));
            var start = new FetchRequest.PartitionData(Uuid.ZERO_UUID, 0, -1, 1_000, Optional.empty());
            client.send(FetchRequest.Builder.forConsumer((short) 12, 0, 0, each(partitions, start)));
        }
    }

    private static <T> Map<TopicPartition, T> each(List<TopicPartition> partitions, T value) {
        return partitions.stream().collect(Collectors.toMap(partition -> partition, partition -> value));
    }

    private List<String> administerAcls(BrokerProcess broker) throws InterruptedException {
        List<AclBinding> acls = List.of(
                allow("refused", AclOperation.READ, ResourceType.TOPIC, "a"),
                allow("alice", AclOperation.READ, ResourceType.CLUSTER, "another"),
                allow("alice", AclOperation.READ, ResourceType.TOPIC, "a/b*"));
        AclBindingFilter unsupported =
                allow("unsupported", AclOperation.READ, ResourceType.TOPIC, "a").toFilter();
        List<String> answers = new ArrayList<>();
        try (Admin admin = Admin.create(settings(broker, "all"))) {
            var created = admin.createAcls(acls).values();
            for (AclBinding acl : acls) {
                answers.add(outcome(Objects.requireNonNull(created.get(acl))));
            }
            for (AclBindingFilter filter : List.of(unsupported, AclBindingFilter.ANY, AclBindingFilter.ANY)) {
                answers.add(outcome(admin.describeAcls(filter).values()));
                answers.add(outcome(admin.deleteAcls(List.of(filter)).all()));
            }
        }
        return answers;
    }

    private static String outcome(KafkaFuture<?> result) throws InterruptedException {
        try {
            return String.valueOf(result.get());
        } catch (ExecutionException e) {
            return AdminRequest.nameOf(Objects.requireNonNull(e.getCause()));
        }
    }

    private Map<String, Object> settings(BrokerProcess broker, String user) {
        Map<String, Object> settings = listeners.client(broker, Listener.SASL_PLAINTEXT, login("PLAIN", user));
        settings.put("retry.backoff.ms", 10);
        return settings;
    }
}
