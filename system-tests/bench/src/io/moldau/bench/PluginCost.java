package io.moldau.bench;

import static io.moldau.process.SecuredListeners.login;

import com.example.plugins.NameAuthorizer;
import io.moldau.bench.MeasuredCluster.Run;
import io.moldau.bench.ThreeBrokers.Mode;
import io.moldau.plugin.OwnPlugins;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.DirectConnection;
import io.moldau.process.SecuredListeners;
import io.moldau.process.SecuredListeners.Listener;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** What an authorizer that is a plug-in costs; {@code plugin-cost.sh} lists the parts and the properties. */
final class PluginCost {

    private static final int ROUNDS = Integer.getInteger("moldau.pairs", 5);
    private static final int WARM_UPS = Integer.getInteger("moldau.warm.ups", 4);

    private static final String TOPIC = "alice-load";
    private static final int RECORDS_OF_WINDOW = 2_000;
    private static final long RECORD_INTERVAL_NS = 1_000_000;

    /** Twice Kafka's request threads; each sends 20 requests a second unless it has to wait. */
    private static final int OTHER_CONNECTIONS = 16;

    private static final long OTHER_INTERVAL_NS = 50_000_000;

    /** The same requests of a user for whom the authorizer answers at once are the base. */
    private static final List<String> OTHERS = List.of("bob", "sleeping", "throwing");

    private PluginCost() {}

    /** Argument: the part to run. */
    public static void main(String[] args) throws Exception {
        switch (args.length == 1 ? args[0] : "") {
            case "cpu" -> cpu();
            case "isolation" -> isolation();
            default -> throw new IllegalArgumentException("name one part: cpu or isolation");
        }
    }

    private static Map<String, String> settings() {
        Map<String, String> settings = new HashMap<>(Map.of("authorizer.class.name", NameAuthorizer.class.getName()));
        String ttlMs = System.getProperty("moldau.ttl.ms");
        if (ttlMs != null) {
            settings.put("moldau.plugin.decision.ttl.ms", ttlMs);
        }
        return settings;
    }

    private static void cpu() throws Exception {
        Workload load = Workload.of(300, 1_024, 16);
        List<double[]> rounds = new ArrayList<>();
        try (var moldau = new MeasuredCluster(Mode.MOLDAU_ZOOKEEPER, 1, settings(), null);
                var kafka = new MeasuredCluster(Mode.KAFKA_ZOOKEEPER, 1, settings(), null)) {
            List<MeasuredCluster> sides = List.of(moldau, kafka);
            for (int round = 0; round < WARM_UPS + ROUNDS; round++) {
                double[] costs = new double[sides.size()];
                for (int turn = 0; turn < costs.length; turn++) {
                    int side = (round + turn) % costs.length;
                    Run run = sides.get(side).produce(load);
                    costs[side] = run.cpuSeconds() / run.gigabytes();
                }
                rounds.add(costs);
            }
        }
        List<double[]> counted = rounds.subList(WARM_UPS, rounds.size());
        System.out.println("| broker CPU s/GB | Moldau | Kafka | ratio |\n|---|---|---|---|");
        System.out.printf(
                "| 1 broker, 1 KB, 16 KB batches | %s | %s | %s |%n",
                Spread.of(counted, costs -> costs[0]),
                Spread.of(counted, costs -> costs[1]),
                Spread.of(counted, costs -> costs[0] / costs[1]));
    }

    private static void isolation() throws Exception {
        SecuredListeners listeners = new SecuredListeners("alice", "bob", "sleeping", "throwing");
        List<double[]> rounds = new ArrayList<>();
        try (BrokerProcess broker = new BrokerProcess(BrokerKind.MOLDAU, BrokerFixture.freshDirectory("PluginCost"))) {
            listeners.configure(broker).asInProduction().withPlugins(OwnPlugins.jar());
            settings().forEach(broker::with);
            try (Admin admin = listeners.admin(broker.start())) {
                admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1)))
                        .all()
                        .get();
            }
            try (var producer = new KafkaProducer<>(
                    client(listeners, broker, "alice"), new ByteArraySerializer(), new ByteArraySerializer())) {
                for (int round = 0; round < WARM_UPS + ROUNDS; round++) {
                    double[] p99s = new double[OTHERS.size()];
                    for (int turn = 0; turn < p99s.length; turn++) {
                        int other = (round + turn) % p99s.length;
                        p99s[other] = p99MsBeside(client(listeners, broker, OTHERS.get(other)), producer);
                    }
                    rounds.add(p99s);
                }
            }
        }
        List<double[]> counted = rounds.subList(WARM_UPS, rounds.size());
        System.out.println("| the other user | the producer's p99 ms | over that beside bob |\n|---|---|---|");
        for (String other : OTHERS) {
            int place = OTHERS.indexOf(other);
            System.out.printf(
                    "| %s | %s | %s |%n",
                    other, Spread.of(counted, p99s -> p99s[place]), Spread.of(counted, p99s -> p99s[place] / p99s[0]));
        }
    }

    private static Map<String, Object> client(SecuredListeners listeners, BrokerProcess broker, String user) {
        return listeners.client(broker, Listener.SASL_PLAINTEXT, login("PLAIN", user));
    }

    private static double p99MsBeside(Map<String, Object> other, KafkaProducer<byte[], byte[]> producer)
            throws Exception {
        AtomicBoolean isOver = new AtomicBoolean();
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<Future<?>> others = new ArrayList<>();
            for (int i = 0; i < OTHER_CONNECTIONS; i++) {
                DirectConnection connection = new DirectConnection(other);
                others.add(threads.submit(() -> ask(connection, isOver)));
            }
            double p99Ms = produce(producer).getValueAtPercentile(99) / 1e3;
            isOver.set(true);
            for (Future<?> each : others) {
                each.get();
            }
            return p99Ms;
        } finally {
            threads.shutdownNow();
        }
    }

    /** Asks about a topic that is denied, which no connection remembers. */
    private static boolean ask(DirectConnection connection, AtomicBoolean isOver) throws IOException {
        try (connection) {
            while (!isOver.get()) {
                if (connection.mayDescribe(TOPIC)) {
                    throw new IllegalStateException("another user may describe " + TOPIC);
                }
                LockSupport.parkNanos(OTHER_INTERVAL_NS);
            }
            return true;
        }
    }

    private static Histogram produce(KafkaProducer<byte[], byte[]> producer) throws Exception {
        Histogram micros = new Histogram(3);
        byte[] value = new byte[1_024];
        long startNs = System.nanoTime();
        for (int i = 0; i < RECORDS_OF_WINDOW; i++) {
            LockSupport.parkNanos(startNs + i * RECORD_INTERVAL_NS - System.nanoTime());
            long sentNs = System.nanoTime();
            producer.send(new ProducerRecord<>(TOPIC, value)).get();
            micros.recordValue((System.nanoTime() - sentNs) / 1_000);
        }
        return micros;
    }
}
