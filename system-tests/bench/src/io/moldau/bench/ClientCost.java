package io.moldau.bench;

import io.moldau.bench.ClientLoad.Direction;
import io.moldau.bench.ClientLoad.Workload;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.ClassPaths;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * Measures Moldau's producer and consumer beside those of kafka-clients 4.3.1, on one Moldau broker. Each library has a
 * process of its own. They take turns, and the one that begins a pair alternates.
 */
final class ClientCost {
    /** Pairs of each workload that do not count: the JIT compiler is busy in them. */
    private static final int WARM_UP_PAIRS = Integer.getInteger("moldau.warm.up.pairs", 2);

    /** Of a million records. */
    private record Cost(double seconds, double cpuSeconds) {}

    private record Pair(Cost kafka, Cost moldau) {}

    private ClientCost() {}

    /** Argument: how many pairs. */
    public static void main(String[] args) throws Exception {
        int pairs = args.length == 0 ? 5 : Integer.parseInt(args[0]);
        try (BrokerProcess broker = new BrokerProcess(BrokerKind.MOLDAU, BrokerFixture.freshDirectory("ClientCost"))
                        .with("log.segment.delete.delay.ms", "0")
                        .asInProduction()
                        .start();
                Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrap()));
                Client kafka = Client.start(ClientLibrary.KAFKA, broker);
                Client moldau = Client.start(ClientLibrary.MOLDAU, broker)) {
            System.out.println(
                    "load\tcpu_ratio\tthroughput_ratio\tmoldau_cpu_s_M\tkafka_cpu_s_M\tmoldau_M_s\tkafka_M_s");
            for (Workload workload : Workload.values()) {
                measure(workload, pairs, admin, kafka, moldau);
            }
        }
    }

    private static void measure(Workload workload, int pairs, Admin admin, Client kafka, Client moldau)
            throws Exception {
        Map<Direction, List<Pair>> results = new EnumMap<>(Direction.class);
        for (int pair = 0; pair < WARM_UP_PAIRS + pairs; pair++) {
            String topic = workload + "-" + pair;
            admin.createTopics(List.of(new NewTopic(topic, ClientLoad.PARTITIONS, (short) 1)))
                    .all()
                    .get();
            boolean kafkaBegins = pair % 2 == 0;
            for (Direction direction : Direction.values()) {
                Cost first = (kafkaBegins ? kafka : moldau).run(direction, workload, topic);
                Cost second = (kafkaBegins ? moldau : kafka).run(direction, workload, topic);
                results.computeIfAbsent(direction, key -> new ArrayList<>())
                        .add(kafkaBegins ? new Pair(first, second) : new Pair(second, first));
            }
            admin.deleteTopics(List.of(topic)).all().get();
        }
        results.forEach((direction, all) -> print(
                direction.name().toLowerCase(Locale.ROOT) + " " + workload.label,
                all.subList(WARM_UP_PAIRS, all.size())));
    }

    private static void print(String load, List<Pair> pairs) {
        System.out.println(String.join(
                "\t",
                load,
                Spread.of(
                        pairs, pair -> pair.moldau().cpuSeconds() / pair.kafka().cpuSeconds()),
                Spread.of(pairs, pair -> pair.kafka().seconds() / pair.moldau().seconds()),
                Spread.of(pairs, pair -> pair.moldau().cpuSeconds()),
                Spread.of(pairs, pair -> pair.kafka().cpuSeconds()),
                Spread.of(pairs, pair -> 1 / pair.moldau().seconds()),
                Spread.of(pairs, pair -> 1 / pair.kafka().seconds())));
    }

    /** A process that runs {@link ClientLoad}. */
    private record Client(Process process) implements AutoCloseable {
        static Client start(ClientLibrary library, BrokerProcess broker) throws IOException {
            return new Client(new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-Xms512M",
                            "-Xmx512M",
                            "-XX:+UseG1GC",
                            "-Dmoldau.scale=" + Integer.getInteger("moldau.scale", 1),
                            "-cp",
                            ClassPaths.moldau() + File.pathSeparator + ClassPaths.kafkaClients("4.3.1"),
                            ClientLoad.class.getName(),
                            library.name(),
                            broker.bootstrap())
                    .redirectError(Redirect.INHERIT)
                    .start());
        }

        Cost run(Direction direction, Workload workload, String topic) throws IOException {
            process.outputWriter()
                    .append(direction + " " + workload + " " + topic + "\n")
                    .flush();
            String[] figures = Objects.requireNonNull(process.inputReader().readLine(), "the client has failed")
                    .split(" ", -1);
            return new Cost(Double.parseDouble(figures[0]), Double.parseDouble(figures[1]));
        }

        @Override
        public void close() {
            process.destroy();
        }
    }
}
