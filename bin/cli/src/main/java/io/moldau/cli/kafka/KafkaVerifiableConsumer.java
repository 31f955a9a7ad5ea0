package io.moldau.cli.kafka;

import io.moldau.cli.common.Console;
import io.moldau.cli.common.StopRequest;
import io.moldau.config.ConsumerConfig;
import io.moldau.consumer.ConsumeException;
import io.moldau.consumer.Consumer;
import io.moldau.consumer.ConsumerRecord;
import io.moldau.consumer.Consumers;
import io.moldau.consumer.Deserializers;
import io.moldau.consumer.RebalanceListener;
import io.moldau.consumer.WakeupException;
import io.moldau.consumer.group.OffsetAndMetadata;
import io.moldau.protocol.api.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kafka-verifiable-consumer}. */
@Command(
        description = {
            "Reads a topic as a member of a group, and prints a JSON object for each rebalance, for what each poll",
            "returns, and for each commit, with the options of Kafka's tool."
        })
public final class KafkaVerifiableConsumer implements Callable<Integer> {

    private static final Duration POLL = Duration.ofSeconds(1);

    @Mixin
    private ServerOption server = new ServerOption();

    @Option(names = "--topic", required = true, paramLabel = "<topic>", description = "Topic to read")
    private String topic = "";

    @Option(names = "--group-id", required = true, paramLabel = "<group>", description = "The group")
    private String group = "";

    @Option(names = "--group-instance-id", paramLabel = "<id>", description = "The id of a static member")
    private @Nullable String instanceId;

    @Option(names = "--group-protocol", paramLabel = "<protocol>", description = "classic or consumer")
    private @Nullable String protocol;

    @Option(
            names = "--group-remote-assignor",
            paramLabel = "<assignor>",
            description = "The coordinator's assignor, with --group-protocol consumer")
    private @Nullable String remoteAssignor;

    @Option(names = "--max-messages", paramLabel = "<n>", description = "How many (default: until a signal)")
    private long max = -1;

    @Option(names = "--session-timeout", paramLabel = "<ms>", description = "The property session.timeout.ms")
    private int sessionTimeoutMs = 30_000;

    @Option(names = "--verbose", description = "Print each record, too")
    private boolean verbose;

    @Option(names = "--enable-autocommit", description = "Let the consumer commit by itself, without events")
    private boolean autoCommit;

    @Option(names = "--reset-policy", paramLabel = "<policy>", description = "earliest, latest or none")
    private String resetPolicy = "earliest";

    @Option(
            names = "--assignment-strategy",
            paramLabel = "<assignor>",
            description = "range, roundrobin, sticky, cooperative-sticky, or the name of Kafka's class")
    private String assignor = "range";

    @Option(names = "--consumer.config", paramLabel = "<file>", description = "A file of consumer properties")
    private @Nullable String file;

    private final Console console;
    private final EventLog events;
    private long consumed;

    /** A command that prints to {@code console}. */
    public KafkaVerifiableConsumer(Console console) {
        this.console = console;
        this.events = new EventLog(console.out());
    }

    private final class Listener implements RebalanceListener {
        @Override
        public void onPartitionsAssigned(Set<TopicPartition> partitions) {
            events.print("partitions_assigned", "partitions", names(partitions));
        }

        @Override
        public void onPartitionsRevoked(Set<TopicPartition> partitions) {
            events.print("partitions_revoked", "partitions", names(partitions));
        }
    }

    @Override
    public Integer call() {
        Consumer<String, String> consumer =
                Consumers.open(ConsumerConfig.of(properties()), Deserializers.string(), Deserializers.string());
        try (StopRequest stop = new StopRequest(consumer::wakeup)) {
            try (consumer) {
                events.print("startup_complete");
                consumer.subscribe(List.of(topic), new Listener());
                while (!stop.isRequested() && !isFinished() && !console.out().checkError()) {
                    consume(consumer);
                }
            } catch (WakeupException e) {
                // a signal
            }
            events.print("shutdown_complete");
        }
        return 0;
    }

    private Map<String, String> properties() {
        Map<String, String> all = KafkaCommand.read(file, console);
        server.addTo(all, console);
        all.put("group.id", group);
        if (instanceId != null) {
            all.put("group.instance.id", instanceId);
        }
        if (protocol != null) {
            all.put("group.protocol", protocol);
        }
        if (remoteAssignor != null) {
            all.put("group.remote.assignor", remoteAssignor);
        }
        if (!"consumer".equalsIgnoreCase(all.get("group.protocol"))) {
            all.put("partition.assignment.strategy", assignor);
        }
        all.put("enable.auto.commit", Boolean.toString(autoCommit));
        all.put("auto.offset.reset", resetPolicy);
        all.put("session.timeout.ms", Integer.toString(sessionTimeoutMs));
        return all;
    }

    private boolean isFinished() {
        return max >= 0 && consumed >= max;
    }

    private void consume(Consumer<String, String> consumer) {
        List<ConsumerRecord<String, String>> records = consumer.poll(POLL);
        if (records.isEmpty()) {
            return;
        }
        List<ConsumerRecord<String, String>> wanted =
                max < 0 ? records : records.subList(0, (int) Math.min(records.size(), max - consumed));
        Map<TopicPartition, List<ConsumerRecord<String, String>>> byPartition = new TreeMap<>();
        for (ConsumerRecord<String, String> record : wanted) {
            byPartition
                    .computeIfAbsent(record.partition(), partition -> new ArrayList<>())
                    .add(record);
            if (verbose) {
                events.print(
                        "record_data",
                        "key",
                        record.key(),
                        "value",
                        record.value(),
                        "topic",
                        topic,
                        "partition",
                        record.partition().partition(),
                        "offset",
                        record.offset());
            }
        }
        consumed += wanted.size();
        List<Map<String, Object>> summaries = new ArrayList<>();
        Map<TopicPartition, OffsetAndMetadata> offsets = new TreeMap<>();
        byPartition.forEach((partition, partitionRecords) -> {
            long last = partitionRecords.get(partitionRecords.size() - 1).offset();
            Map<String, Object> summary = name(partition);
            summary.put("count", partitionRecords.size());
            summary.put("minOffset", partitionRecords.get(0).offset());
            summary.put("maxOffset", last);
            summaries.add(summary);
            offsets.put(partition, OffsetAndMetadata.at(last + 1));
        });
        events.print("records_consumed", "count", records.size(), "partitions", summaries);
        if (!autoCommit) {
            commit(consumer, offsets);
        }
    }

    private void commit(Consumer<String, String> consumer, Map<TopicPartition, OffsetAndMetadata> offsets) {
        List<Map<String, Object>> committed = new ArrayList<>();
        offsets.forEach((partition, offset) -> {
            Map<String, Object> entry = name(partition);
            entry.put("offset", offset.offset());
            committed.add(entry);
        });
        Duration limit = Duration.ofMillis(sessionTimeoutMs);
        try {
            try {
                consumer.commitSync(offsets, limit);
            } catch (WakeupException e) {
                // A signal, which ends the next poll: what has been printed is still committed.
                consumer.commitSync(offsets, limit);
            }
            events.print("offsets_committed", "offsets", committed, "success", true);
        } catch (ConsumeException e) {
            events.print("offsets_committed", "offsets", committed, "error", e.getMessage(), "success", false);
        }
    }

    private static List<Map<String, Object>> names(Collection<TopicPartition> partitions) {
        return new TreeSet<>(partitions)
                .stream().map(KafkaVerifiableConsumer::name).toList();
    }

    private static Map<String, Object> name(TopicPartition partition) {
        Map<String, Object> name = new LinkedHashMap<>();
        name.put("topic", partition.topic());
        name.put("partition", partition.partition());
        return name;
    }
}
