package io.moldau.cli.perf;

import io.moldau.admin.Admin;
import io.moldau.cli.common.ClusterOptions;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.config.KeyTable;
import io.moldau.config.Units;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.TopicFinder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The topic under test, and how clients connect to its cluster. */
final class TargetOptions {

    @Parameters(paramLabel = "<topic>", description = "Topic to use; it must exist")
    private String topic = "";

    @Option(
            names = {"-X", "--property"},
            paramLabel = "<property=value>",
            description = "Sets a property of the producer or the consumer, such as acks=1; may be repeated")
    private Map<String, String> properties = new LinkedHashMap<>();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    String topic() {
        return topic;
    }

    /** The partitions of the topic. Fails at once when it does not exist or no broker answers. */
    List<TopicPartition> partitions(Console console, AdminFactory admins) {
        try (Admin admin = admins.apply(connection(console))) {
            return TopicFinder.find(admin, topic).partitions().stream()
                    .map(partition -> new TopicPartition(topic, partition.partition()))
                    .toList();
        }
    }

    /** The properties of a client, with the user's overrides. */
    Map<String, String> properties(Console console) {
        Map<String, String> all = connection(console);
        all.putAll(properties);
        return Units.plain(KeyTable.consumer(), Units.plain(KeyTable.producer(), all));
    }

    /** The properties that any client needs. */
    Map<String, String> connection(Console console) {
        Map<String, String> all = cluster.properties(console);
        all.putIfAbsent("client.id", "moldau-perf");
        Units.plain(KeyTable.admin(), properties).forEach((name, value) -> {
            if (KeyTable.admin().find(name) != null) {
                all.put(name, value);
            }
        });
        return all;
    }
}
