package io.moldau.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.bench.ThreeBrokers.Mode;
import io.moldau.config.RemoteConfig;
import io.moldau.process.BrokerFixture;
import io.moldau.process.Minio;
import io.moldau.process.NativeCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;

/** What tiered storage costs and saves; {@code tier-cost.sh} lists the parts and the properties. */
final class TierCost {
    static final int DELAY_MS = Integer.getInteger("moldau.delay.ms", 30);
    static final int ROUNDS = Integer.getInteger("moldau.pairs", 3);

    private static final String TOPIC = "tiered";
    private static final Pattern LIVE_BYTES = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

    private record Start(double seconds, double heapMegabytes) {}

    private TierCost() {}

    /** Argument: the part to run. */
    public static void main(String[] args) throws Exception {
        switch (args.length == 1 ? args[0] : "") {
            case "read" -> TierReads.run();
            case "scale" -> scale();
            case "move" -> move();
            default -> throw new IllegalArgumentException("name one part: read, scale or move");
        }
    }

    private static void scale() throws Exception {
        int partitions = Integer.getInteger("moldau.partitions", 10);
        Path bucket = Files.createDirectories(BrokerFixture.freshDirectory("TierCost-bucket"));
        try (var cluster = new TieredCluster(
                Mode.MOLDAU_ZOOKEEPER,
                1,
                Map.of(RemoteConfig.URL, bucket.toUri().toString()))) {
            // A record in each segment.
            cluster.create(TOPIC, partitions, TieredCluster.tiered(2 * TieredCluster.RECORD_BYTES, 1));
            cluster.write(TOPIC, partitions, partitions, 0);
            System.out.println("| segments in the bucket | live heap of the broker that wrote them, MB"
                    + " | seconds from its next start to the oldest record | live heap then, MB |\n|---|---|---|---|");
            int segments = 0;
            for (String step :
                    System.getProperty("moldau.segments", "1000,10000").split(",", -1)) {
                // In steps, so that few segments are on the disk at a time.
                for (int wanted = Integer.parseInt(step); segments < wanted; ) {
                    segments += 50 * partitions;
                    cluster.write(TOPIC, partitions, 50L * partitions, 0);
                    cluster.awaitOffsets(TOPIC, partitions, OffsetSpec.latestTiered(), segments / partitions - 50L);
                }
                cluster.awaitOffsets(TOPIC, partitions, OffsetSpec.earliestLocal(), segments / partitions);
                double writersHeap = heapMegabytes(cluster);
                List<Start> starts = new ArrayList<>();
                for (int round = 0; round < ROUNDS; round++) {
                    starts.add(restart(cluster, partitions));
                }
                System.out.printf(
                        Locale.ROOT,
                        "| %d | %.2f | %s | %s |%n",
                        segments,
                        writersHeap,
                        Spread.of(starts, Start::seconds),
                        Spread.of(starts, Start::heapMegabytes));
            }
        } finally {
            Utils.delete(bucket.toFile());
        }
    }

    private static Start restart(TieredCluster cluster, int partitions) throws IOException {
        cluster.brokers().kill9(0);
        long startNs = System.nanoTime();
        cluster.brokers().launch(0);
        return new Start((cluster.read(TOPIC, partitions, 1, 0).endNs() - startNs) / 1e9, heapMegabytes(cluster));
    }

    private static double heapMegabytes(TieredCluster cluster) {
        String pid = Long.toString(cluster.brokers().pid(0));
        Matcher total = LIVE_BYTES.matcher(NativeCommand.output(Map.of(), tool("jcmd"), pid, "GC.class_histogram"));
        assertThat(total.find()).as("the total of a histogram").isTrue();
        return Long.parseLong(total.group(1)) / 1e6;
    }

    private static void move() throws Exception {
        int megabytes = Integer.getInteger("moldau.megabytes", 10_000);
        int segmentBytes = Integer.getInteger("moldau.segment.mb", 256) << 20;
        long records = megabytes * 1_000_000L / TieredCluster.RECORD_BYTES;
        try (Minio minio = new Minio("TierCost");
                DelayingProxy proxy = new DelayingProxy(minio.port(), DELAY_MS);
                var cluster = new TieredCluster(Mode.MOLDAU_ZOOKEEPER, 2, minio.settings("bench", proxy.port()))) {
            cluster.create(TOPIC, 1, TieredCluster.tiered(segmentBytes, 4L * segmentBytes));
            cluster.write(TOPIC, 1, records, 512 << 10);
            // All but the active segment.
            cluster.awaitOffsets(
                    TOPIC, 1, OffsetSpec.latestTiered(), records - segmentBytes / TieredCluster.RECORD_BYTES);
            System.out.println("requests for the uploads: " + proxy.takeCounts());
            for (int round = 1; round <= ROUNDS; round++) {
                int to = round % 2;
                long startNs = System.nanoTime();
                moveTo(cluster.admin(), to);
                System.out.printf(
                        Locale.ROOT,
                        "%d MB moved to broker %d in %.2f s; it copied %.0f MB; requests: %s%n",
                        megabytes,
                        to,
                        (System.nanoTime() - startNs) / 1e9,
                        logBytes(cluster.brokers().data(to)) / 1e6,
                        proxy.takeCounts());
                Path old = cluster.brokers().data(1 - to).resolve(TOPIC + "-0");
                TieredCluster.await("the deletion of the old replica", 20, () -> !Files.exists(old));
            }
            cluster.read(TOPIC, 1, 1, 0);
        }
    }

    private static void moveTo(Admin admin, int broker) throws Exception {
        admin.alterPartitionReassignments(Map.of(
                        new TopicPartition(TOPIC, 0), Optional.of(new NewPartitionReassignment(List.of(broker)))))
                .all()
                .get();
        TieredCluster.await("the move", 20, () -> {
            var partition = admin.describeTopics(List.of(TOPIC))
                    .allTopicNames()
                    .get()
                    .values()
                    .iterator()
                    .next()
                    .partitions()
                    .get(0);
            return partition.replicas().size() == 1
                    && partition.leader() != null
                    && partition.leader().id() == broker;
        });
    }

    private static long logBytes(Path data) throws IOException {
        try (Stream<Path> files = Files.list(data.resolve(TOPIC + "-0"))) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }

    /** A program of this JDK. */
    static String tool(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name).toString();
    }
}
