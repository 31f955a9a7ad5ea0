package io.moldau.chaos.share;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.ClusterAdmin;
import io.moldau.admin.ConfigResource;
import io.moldau.chaos.share.Deliveries.Letter;
import io.moldau.chaos.share.Deliveries.Place;
import io.moldau.config.ClientConfig;
import io.moldau.process.BrokerFixture;
import io.moldau.process.ClassPaths;
import io.moldau.process.JavaProcess;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import io.moldau.process.LocalProgram;
import io.moldau.process.NativeCommand;
import io.moldau.process.NativeProgram;
import io.moldau.process.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** A share group whose members are programs that a test starts and kills, with its topics. */
final class WorkQueue implements AutoCloseable {
    static final String LETTERS = "errors.deadletterqueue.topic.name";
    static final String OPT_IN = "errors.deadletterqueue.group.enable";

    enum Client {
        JAVA_4_3,
        JAVA_4_4,
        LIBRDKAFKA
    }

    private final Map<String, String> connection;
    private final String group;
    private final List<String> topics;
    private final Admin admin;

    /** The tests compile against Kafka 3.9, whose admin client knows no share groups. */
    private final ClusterAdmin moldau;

    private final Path directory = BrokerFixture.freshDirectory("ShareMembers");
    private final Map<String, Program> members = new LinkedHashMap<>();

    /** @param connection the settings by which clients reach the cluster */
    WorkQueue(Map<String, String> connection, String group, String... topics) {
        this.connection = connection;
        this.group = group;
        this.topics = List.of(topics);
        this.moldau = ClusterAdmin.of(ClientConfig.of(connection));
        this.admin =
                Admin.create(settings(Map.of("default.api.timeout.ms", Limits.HANG_MS, "metadata.max.age.ms", 1_000)));
    }

    private Map<String, Object> settings(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(connection);
        settings.putAll(more);
        return settings;
    }

    Admin admin() {
        return admin;
    }

    /** Creates a topic, as soon as the features that it needs are in force. */
    void create(String topic, int partitions, int replicas, Map<String, String> settings) {
        await().ignoreException(ExecutionException.class)
                .untilAsserted(() -> admin.createTopics(
                                List.of(new NewTopic(topic, partitions, (short) replicas).configs(settings)))
                        .all()
                        .get());
    }

    /** Makes the group begin at the first record, and write dead letters with copies. */
    void configure(String letters, Map<String, String> more) {
        Map<String, String> settings = new HashMap<>(more);
        settings.put("share.auto.offset.reset", "earliest");
        settings.put(LETTERS, letters);
        settings.putIfAbsent("errors.deadletterqueue.copy.record.enable", "true");
        await().ignoreExceptions().untilAsserted(() -> set(ConfigResource.group(group), settings));
    }

    void set(ConfigResource resource, Map<String, String> settings) throws Exception {
        moldau.configs().alter(resource, settings, Set.of()).get();
    }

    KafkaProducer<String, String> producer(Map<String, Object> more) {
        return KafkaClients.of(settings(more))
                .with("delivery.timeout.ms", Limits.HANG_MS)
                .producer();
    }

    static Place place(RecordMetadata stored) {
        return new Place(stored.topic() + "-" + stored.partition(), stored.offset());
    }

    /** Starts a member in this JVM. */
    void start(String name, Client client, int stallMs) {
        members.put(
                name, LocalProgram.start(name, output(name), classPath(client), JavaWorker.class, arguments(stallMs)));
    }

    /** Starts a member that can be killed. */
    void startProcess(String name, Client client, int stallMs) {
        boolean isNative = client == Client.LIBRDKAFKA;
        List<String> command = new ArrayList<>(List.of(isNative ? nativeWorker() : JavaWorker.class.getName()));
        command.addAll(arguments(stallMs));
        members.put(
                name,
                isNative
                        ? NativeProgram.start(name, output(name), command)
                        : JavaProcess.start(name, output(name), List.of("-Xmx128m"), classPath(client), command));
    }

    /** Fetches and builds librdkafka unless that is done. */
    static String nativeWorker() {
        List<String> output = NativeCommand.output(Map.of(), "clients/librdkafka-build.sh")
                .lines()
                .toList();
        return Path.of(output.get(output.size() - 1), "worker").toString();
    }

    private static String classPath(Client client) {
        return ClassPaths.kafkaClients(client == Client.JAVA_4_3 ? "4.3.1" : "4.4.0");
    }

    private List<String> arguments(int stallMs) {
        List<String> arguments = new ArrayList<>(List.of(
                Integer.toString(stallMs),
                String.join(",", topics),
                "group.id=" + group,
                "share.acknowledgement.mode=explicit",
                "reconnect.backoff.max.ms=1000",
                "max.poll.records=50"));
        connection.forEach((key, value) -> arguments.add(key + "=" + value));
        return arguments;
    }

    private Path output(String member) {
        return directory.resolve(member + ".out");
    }

    /** Ends the process of a member, which neither leaves the group nor closes its sessions. */
    void kill(String name) {
        Program member = Objects.requireNonNull(members.get(name));
        if (member instanceof JavaProcess process) {
            process.kill9();
        } else {
            member.close();
        }
    }

    /** @param lockMs the duration of the group's locks */
    Deliveries deliveries(int lockMs) {
        var deliveries = new Deliveries(lockMs);
        members.forEach((name, member) -> {
            String output = member.output();
            // The last line may be incomplete.
            deliveries.add(
                    name,
                    output.substring(0, output.lastIndexOf('\n') + 1).lines().toList());
        });
        return deliveries;
    }

    /** Waits until the group has no lag in so many partitions. */
    void awaitDrained(int partitions) {
        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(
                                moldau.groups().shares().offsets(group).get().values())
                        .as(this::tails)
                        .hasSize(partitions)
                        .allMatch(offset -> Long.valueOf(0).equals(offset.lag())));
    }

    /** All records that a topic has now. */
    List<ConsumerRecord<String, String>> read(String topic) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var consumer = KafkaClients.of(settings(Map.of("auto.offset.reset", "earliest", "fetch.max.wait.ms", 10)))
                .consumer()) {
            consumer.assign(consumer.partitionsFor(topic).stream()
                    .map(each -> new TopicPartition(topic, each.partition()))
                    .toList());
            Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
            await().until(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
                return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
            });
        }
        return records;
    }

    /** The group's dead letters in a topic. */
    List<Letter> letters(String topic) {
        return read(topic).stream()
                .filter(record -> header(record, "group").equals(group))
                .map(record -> new Letter(
                        new Place(
                                header(record, "topic") + "-" + header(record, "partition"),
                                Long.parseLong(header(record, "offset"))),
                        Integer.parseInt(header(record, "delivery.count")),
                        header(record, "message").contains("rejected"),
                        record.value()))
                .toList();
    }

    static String header(ConsumerRecord<String, String> letter, String name) {
        return new String(letter.headers().lastHeader("__dlq.errors." + name).value(), UTF_8);
    }

    /** The last lines of the members' outputs, for a failure message. */
    String tails() {
        return String.join("\n", members.values().stream().map(Program::tail).toList());
    }

    static ConditionFactory await() {
        return Awaitility.await().atMost(Limits.HANG).pollDelay(Duration.ZERO).pollInSameThread();
    }

    @Override
    public void close() {
        members.values().forEach(Program::close);
        admin.close(Duration.ZERO);
        moldau.close();
    }
}
