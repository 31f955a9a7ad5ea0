package io.moldau.cli.kafka;

import static io.moldau.cli.kafka.Columns.joined;

import io.moldau.admin.Admin;
import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.Futures;
import io.moldau.admin.LogDirDescription;
import io.moldau.admin.PartialResult;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.report.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kafka-log-dirs}. */
@Command(description = "Prints the log directories of brokers with their replicas, with the options of Kafka's tool.")
public final class KafkaLogDirs extends KafkaCommand {

    @SuppressWarnings("UnusedVariable") // the only action; Kafka's tool requires it
    @Option(names = "--describe", required = true, description = "Print the directories as JSON")
    private boolean describe;

    @Option(names = "--broker-list", paramLabel = "<ids>", split = ",", description = "Only these brokers")
    private Set<Integer> brokers = new TreeSet<>();

    @Option(names = "--topic-list", paramLabel = "<topics>", split = ",", description = "Only these topics")
    private Set<String> topics = Set.of();

    /** A command that writes to {@code console}. */
    public KafkaLogDirs(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    int run(Admin admin, Console console) {
        Set<Integer> live = Futures.await(admin.cluster()).brokers().stream()
                .map(BrokerDescription::id)
                .collect(Collectors.toCollection(TreeSet::new));
        Set<Integer> missing = new TreeSet<>(brokers);
        missing.removeAll(live);
        if (!missing.isEmpty()) {
            throw new Failure("ERROR: The given brokers do not exist from --broker-list: " + joined(missing)
                    + ". Current existent brokers: " + joined(live));
        }
        Set<Integer> chosen = new TreeSet<>(brokers.isEmpty() ? live : brokers);
        console.out().println("Querying brokers for log directories information");
        PartialResult<List<LogDirDescription>> answers =
                Futures.await(admin.logs().directories());
        SortedMap<Integer, String> silent = new TreeMap<>(answers.missing());
        silent.keySet().retainAll(chosen);
        chosen.removeAll(silent.keySet());
        List<Map<String, @Nullable Object>> found = new ArrayList<>();
        for (int broker : chosen) {
            List<Map<String, @Nullable Object>> directories = answers.found().stream()
                    .filter(directory -> directory.broker() == broker)
                    .map(this::directory)
                    .toList();
            Map<String, @Nullable Object> entry = new LinkedHashMap<>();
            entry.put("broker", broker);
            entry.put("logDirs", directories);
            found.add(entry);
        }
        console.out().println("Received log directory information from brokers " + joined(chosen));
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("brokers", found);
        document.put("version", 1);
        Json.print(document, console.out());
        new PartialResult<>(found, silent).checkComplete();
        return 0;
    }

    private Map<String, @Nullable Object> directory(LogDirDescription directory) {
        List<Map<String, Object>> partitions = new ArrayList<>();
        directory.replicas().forEach((partition, log) -> {
            if (topics.isEmpty() || topics.contains(partition.topic())) {
                Map<String, Object> entry = new LinkedHashMap<>();
                entry.put("partition", partition.toString());
                entry.put("size", log.bytes());
                entry.put("offsetLag", log.lag());
                entry.put("isFuture", log.future());
                partitions.add(entry);
            }
        });
        Map<String, @Nullable Object> entry = new LinkedHashMap<>();
        entry.put("partitions", partitions);
        entry.put("error", directory.online() ? null : "KafkaStorageException");
        entry.put("logDir", directory.path());
        return entry;
    }
}
