package io.moldau.bench;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.CpuTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Measures what transactions cost: one producer writes and commits them one after the other to a broker without other
 * load, Apache Kafka 3.9.2 and Moldau in turn. Prints a line of tab-separated figures per run and size; latencies are
 * those of the commit in milliseconds, the processor time is that of the broker alone.
 */
final class TransactionCost {

    private static final String TOPIC = "transactions";
    private static final int PARTITIONS = 3;

    private static final List<Integer> SIZES = Stream.of(
                    System.getProperty("moldau.records", "100,1000").split(","))
            .map(Integer::valueOf)
            .toList();
    private static final int RECORD_BYTES = Integer.getInteger("moldau.record.bytes", 100);
    private static final int WARM_UP_S = Integer.getInteger("moldau.warm.up.s", 20);
    private static final int SECONDS = Integer.getInteger("moldau.seconds", 30);

    private TransactionCost() {}

    /** Arguments: how many runs of each broker, then which brokers (default: both). */
    public static void main(String[] args) throws Exception {
        int runs = args.length == 0 ? 1 : Integer.parseInt(args[0]);
        List<BrokerKind> kinds = args.length < 2
                ? List.of(BrokerKind.KAFKA, BrokerKind.MOLDAU)
                : List.of(BrokerKind.valueOf(args[1].toUpperCase(Locale.ROOT)));
        System.out.println("broker\trecords_txn\ttxn_s\trecords_s\tp50_ms\tp99_ms\tbroker_cpu_s\tcpu_us_txn");
        for (int run = 0; run < runs; run++) {
            for (BrokerKind kind : kinds) {
                measure(kind);
            }
        }
    }

    private static void measure(BrokerKind kind) throws Exception {
        try (BrokerProcess broker = new BrokerProcess(kind, BrokerFixture.freshDirectory("TransactionCost-" + kind))
                .with("moldau.transaction.version", "2")
                .asInProduction()
                .start()) {
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrap()))) {
                admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 1)))
                        .all()
                        .get();
            }
            Map<String, Object> settings = Map.of("bootstrap.servers", broker.bootstrap(), "transactional.id", "cost");
            try (KafkaProducer<byte[], byte[]> producer =
                    new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
                producer.initTransactions();
                for (int size : SIZES) {
                    write(producer, size, WARM_UP_S);
                    measure(kind, broker, producer, size);
                }
            }
        }
    }

    private static void measure(BrokerKind kind, BrokerProcess broker, KafkaProducer<byte[], byte[]> producer, int size)
            throws Exception {
        List<Long> pid = List.of(broker.pid());
        double cpuBefore = CpuTime.secondsOf(pid);
        long startNs = System.nanoTime();
        List<Long> commitsNs = write(producer, size, SECONDS);
        double seconds = (System.nanoTime() - startNs) / 1e9;
        double cpu = CpuTime.secondsOf(pid) - cpuBefore;
        Collections.sort(commitsNs);
        System.out.printf(
                Locale.ROOT,
                "%s\t%d\t%.1f\t%.0f\t%.2f\t%.2f\t%.2f\t%.0f%n",
                kind.toString().toLowerCase(Locale.ROOT),
                size,
                commitsNs.size() / seconds,
                commitsNs.size() * size / seconds,
                commitsNs.get(commitsNs.size() / 2) / 1e6,
                commitsNs.get(commitsNs.size() * 99 / 100) / 1e6,
                cpu,
                cpu * 1e6 / commitsNs.size());
    }

    /** Writes transactions for so long; returns how long the commit of each took. */
    private static List<Long> write(KafkaProducer<byte[], byte[]> producer, int size, int seconds) {
        List<Long> commitsNs = new ArrayList<>();
        byte[] value = new byte[RECORD_BYTES];
        long startNs = System.nanoTime();
        do {
            producer.beginTransaction();
            for (int record = 0; record < size; record++) {
                // The commit fails if a record did.
                Future<?> unused = producer.send(new ProducerRecord<>(TOPIC, record % PARTITIONS, null, value));
            }
            long beforeNs = System.nanoTime();
            producer.commitTransaction();
            commitsNs.add(System.nanoTime() - beforeNs);
        } while (System.nanoTime() - startNs < seconds * 1_000_000_000L);
        return commitsNs;
    }
}
