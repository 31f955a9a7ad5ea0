package io.moldau.cli.kafka;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.LogAdmin.ReplicaBatches;
import io.moldau.admin.LogAdmin.StoredBatch;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.StopRequest;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.Pause;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kafka-replica-verification}. */
@Command(
        description = {
            "Compares what the replicas of partitions store, until a signal, with the options of Kafka's tool.",
            "Replicas of a compacted topic differ where only some of them have been compacted."
        })
public final class KafkaReplicaVerification implements Callable<Integer> {

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss,SSS");

    /** How long to wait for a replica that cannot be read. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    @Option(
            names = "--broker-list",
            required = true,
            paramLabel = "<host:port>",
            description = "Bootstrap servers, separated by commas")
    private String bootstrap = "";

    @Option(names = "--topics-include", paramLabel = "<pattern>", description = "The topics (default: all)")
    private @Nullable String topics;

    @Option(names = "--topic-white-list", paramLabel = "<pattern>", description = "Old name of --topics-include")
    private @Nullable String formerTopics;

    @Option(
            names = "--time",
            paramLabel = "<ms>",
            description = "Where to begin: the first record from then on, -1 for the next one, -2 for the oldest")
    private long timestampMs = -1;

    @Option(names = "--report-interval-ms", paramLabel = "<ms>", description = "How often to print the largest lag")
    private long intervalMs = 30_000;

    @Option(names = "--fetch-size", paramLabel = "<bytes>", description = "How much to read of a replica at once")
    private int fetchSize = 1 << 20;

    @Option(names = "--max-wait-ms", paramLabel = "<ms>", description = "How long a broker may wait for new records")
    private int maxWaitMs = 1_000;

    @Option(names = "--command-config", paramLabel = "<file>", description = "A file of client properties")
    private @Nullable String file;

    private final Console console;
    private final AdminFactory admins;

    /** The next offset to compare in each partition. */
    private final Map<TopicPartition, Long> offsets = new TreeMap<>();

    /** The partitions that each broker hosts. */
    private final Map<Integer, Set<TopicPartition>> replicas = new TreeMap<>();

    private boolean isSame = true;

    /** A command that prints to {@code console}. */
    public KafkaReplicaVerification(Console console, AdminFactory admins) {
        this.console = console;
        this.admins = admins;
    }

    @Override
    public Integer call() {
        Map<String, String> properties = KafkaCommand.read(file, console);
        properties.put("bootstrap.servers", bootstrap);
        try (Admin admin = admins.apply(properties);
                StopRequest stop = new StopRequest(() -> {})) {
            begin(admin);
            print("verification process is started");
            long reportedMs = System.currentTimeMillis();
            while (!stop.isRequested() && isSame && !console.out().checkError()) {
                Map<TopicPartition, Map<Integer, ReplicaBatches>> found = read(admin);
                String lag = compare(found);
                if (isSame && found.values().stream().mapToInt(Map::size).sum() < replicaCount()) {
                    backOff(admin);
                }
                if (System.currentTimeMillis() - reportedMs > intervalMs && !stop.isRequested()) {
                    print(lag);
                    reportedMs = System.currentTimeMillis();
                }
            }
        }
        return isSame ? 0 : 1;
    }

    private void print(String line) {
        console.out().println(TIME.format(LocalDateTime.now(ZoneId.systemDefault())) + ": " + line);
        console.out().flush();
    }

    private void begin(Admin admin) {
        String pattern = topics != null ? topics : formerTopics != null ? formerTopics : ".*";
        Pattern wanted = KafkaTopics.pattern(pattern);
        Futures.await(admin.topics()).stream()
                .filter(topic -> wanted.matcher(topic.name()).matches())
                .forEach(topic -> topic.partitions()
                        .forEach(each -> each.replicas()
                                .forEach(broker -> replicas.computeIfAbsent(broker, id -> new TreeSet<>())
                                        .add(new TopicPartition(topic.name(), each.partition())))));
        Set<TopicPartition> partitions = new TreeSet<>();
        replicas.values().forEach(partitions::addAll);
        if (partitions.isEmpty()) {
            throw new Failure("no topic matches " + pattern);
        }
        offsets.putAll(Futures.await(admin.logs().ends(partitions)).all());
        offsets.putAll(Futures.await(admin.logs().offsetsAt(partitions, timestampMs)));
    }

    private int replicaCount() {
        return replicas.values().stream().mapToInt(Set::size).sum();
    }

    /** Backs off after a failed fetch, and skips the offsets that retention has deleted meanwhile. */
    private void backOff(Admin admin) {
        Pause.real(PAUSE);
        Futures.await(admin.logs().starts(offsets.keySet()))
                .found()
                .forEach((partition, start) -> offsets.merge(partition, start, Math::max));
    }

    /** The next batches by partition and broker, without the replicas that cannot be read now. */
    private Map<TopicPartition, Map<Integer, ReplicaBatches>> read(Admin admin) {
        Map<Integer, CompletableFuture<Map<TopicPartition, ReplicaBatches>>> requests = new TreeMap<>();
        replicas.forEach((broker, partitions) -> {
            Map<TopicPartition, Long> from = new TreeMap<>(offsets);
            from.keySet().retainAll(partitions);
            requests.put(broker, admin.logs().batches(broker, from, fetchSize, maxWaitMs));
        });
        Map<TopicPartition, Map<Integer, ReplicaBatches>> found = new TreeMap<>();
        requests.forEach((broker, request) -> {
            try {
                request.join()
                        .forEach((partition, batches) -> found.computeIfAbsent(partition, id -> new TreeMap<>())
                                .put(broker, batches));
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof ApiException refused
                        && refused.error().isRetriable())) {
                    throw e;
                }
                console.err().println("broker " + broker + ": " + refused.getMessage());
            }
        });
        return found;
    }

    /** Compares as far as every replica has records below its high watermark; returns the largest lag. */
    private String compare(Map<TopicPartition, Map<Integer, ReplicaBatches>> found) {
        long maxLag = -1;
        String lag = "no replica could be read";
        for (Map.Entry<TopicPartition, Map<Integer, ReplicaBatches>> each : found.entrySet()) {
            TopicPartition partition = each.getKey();
            long expected = replicas.values().stream()
                    .filter(partitions -> partitions.contains(partition))
                    .count();
            if (each.getValue().size() == expected) {
                compare(partition, each.getValue());
            }
            long offset = offsets.getOrDefault(partition, 0L);
            long end = each.getValue().values().stream()
                    .mapToLong(ReplicaBatches::highWatermark)
                    .max()
                    .orElse(offset);
            if (end - offset > maxLag) {
                maxLag = end - offset;
                lag = "max lag is " + maxLag + " for partition " + partition + " at offset " + offset + " among "
                        + offsets.size() + " partitions";
            }
        }
        return lag;
    }

    private void compare(TopicPartition partition, Map<Integer, ReplicaBatches> all) {
        int count = all.values().stream()
                .mapToInt(each -> (int) each.batches().stream()
                        .filter(batch -> batch.lastOffset() < each.highWatermark())
                        .count())
                .min()
                .orElse(0);
        int first = all.keySet().iterator().next();
        ReplicaBatches reference = all.values().iterator().next();
        for (int i = 0; i < count && isSame; i++) {
            StoredBatch expected = reference.batches().get(i);
            for (Map.Entry<Integer, ReplicaBatches> replica : all.entrySet()) {
                StoredBatch batch = replica.getValue().batches().get(i);
                if (batch.lastOffset() != expected.lastOffset()) {
                    print("partition " + partition + ": replica " + first + "'s offset " + expected.lastOffset()
                            + " doesn't match replica " + replica.getKey() + "'s offset " + batch.lastOffset());
                    isSame = false;
                } else if (batch.checksum() != expected.checksum()) {
                    print("partition " + partition + " has unmatched checksum at offset " + batch.lastOffset()
                            + "; replica " + first + "'s checksum " + expected.checksum() + "; replica "
                            + replica.getKey() + "'s checksum " + batch.checksum());
                }
            }
            offsets.put(partition, expected.lastOffset() + 1);
        }
    }
}
