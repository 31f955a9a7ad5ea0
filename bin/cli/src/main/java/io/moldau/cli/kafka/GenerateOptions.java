package io.moldau.cli.kafka;

import io.moldau.admin.ClusterDescription;
import io.moldau.admin.TopicDescription;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.PlanFile;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.policy.ReplicaPlacement;
import io.moldau.protocol.api.TopicPartition;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code kafka-reassign-partitions --generate}, which proposes brokers for the partitions of topics. */
final class GenerateOptions {

    @Option(
            names = "--topics-to-move-json-file",
            paramLabel = "<file>",
            description = "With --generate: the topics, {\"topics\":[{\"topic\":\"orders\"}],\"version\":1}")
    private @Nullable Path file;

    @Option(
            names = "--broker-list",
            paramLabel = "<ids>",
            split = ",",
            description = "With --generate: the brokers for them")
    private List<Integer> brokers = List.of();

    @Option(names = "--disable-rack-aware", description = "With --generate: ignore the racks of the brokers")
    private boolean ignoreRacks;

    /** The topics to move. */
    List<String> topics(Console console) {
        Path named = KafkaCommand.required(file, "--topics-to-move-json-file");
        return PlanFile.read(named, "topics", "{\"topics\":[{\"topic\":\"orders\"}],\"version\":1}", console::warn)
                .stream()
                .map(entry -> entry.text("topic"))
                .toList();
    }

    /** New brokers for each partition of a topic, as for a topic that is created now; the preferred leader first. */
    Map<TopicPartition, List<Integer>> of(ClusterDescription cluster, TopicDescription topic, RandomGenerator random) {
        KafkaCommand.required(brokers.isEmpty() ? null : brokers, "--broker-list");
        List<BrokerRegistration> live = cluster.brokers().stream()
                .filter(broker -> brokers.contains(broker.id()))
                .map(broker -> new BrokerRegistration(broker.id(), 0, List.of(), ignoreRacks ? null : broker.rack()))
                .toList();
        int replicas = topic.partitions().get(0).replicas().size();
        if (replicas > live.size()) {
            throw new Failure(
                    "Replication factor: " + replicas + " larger than available brokers: " + live.size() + ".");
        }
        List<List<Integer>> placed =
                new ReplicaPlacement(live).place(0, topic.partitions().size(), replicas, random);
        Map<TopicPartition, List<Integer>> proposed = new TreeMap<>();
        for (int i = 0; i < placed.size(); i++) {
            proposed.put(new TopicPartition(topic.name(), i), placed.get(i));
        }
        return proposed;
    }
}
