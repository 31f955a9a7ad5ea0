package io.moldau.compat.old;

import io.moldau.process.BrokerKind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A client library in one configuration.
 *
 * @param name also the name of its group, and the prefix of its topics
 * @param transcript the name of its transcript, which clients with the same results share
 * @param skipped parts of the steps that it leaves out, as it would never finish them
 */
record OldClient(String name, String transcript, Driver driver, List<String> codecs, List<String> skipped) {
    private static final List<String> FIRST_CODECS = List.of("none", "gzip", "snappy");
    private static final List<String> WITH_LZ4 = List.of("none", "gzip", "snappy", "lz4");
    private static final List<String> WITH_ZSTD = List.of("none", "gzip", "snappy", "lz4", "zstd");

    private OldClient(String name, Driver driver, List<String> codecs) {
        this(name, name, driver, codecs, List.of());
    }

    /** The clients of every build. */
    static List<OldClient> common(BrokerKind broker, String zooKeeper) {
        return List.of(
                new OldClient("java-0.8.2", Driver.java("0.8.2.2", "Steps08", zooKeeper), WITH_LZ4),
                new OldClient("java-0.9.0", Driver.java("0.9.0.1", "Steps09"), WITH_LZ4).belowFetch3(broker),
                new OldClient("java-0.10.2", Driver.java("0.10.2.2", "Steps010"), WITH_LZ4),
                new OldClient("node", Driver.kafkaNode(), FIRST_CODECS)
                        .belowFetch3(broker)
                        .skipping(Topics.LZ4),
                python("0.8.0", FIRST_CODECS).belowFetch3(broker),
                python("0.8.1", FIRST_CODECS).belowFetch3(broker),
                python("0.8.2", WITH_LZ4).belowFetch3(broker),
                python("0.9", WITH_LZ4).belowFetch3(broker),
                python("0.10.0", WITH_LZ4).belowFetch3(broker),
                python("0.10.1", WITH_LZ4));
    }

    /** The clients that need Go, or differ little from a common one. */
    static List<OldClient> others(BrokerKind broker, String zooKeeper) {
        List<OldClient> clients = new ArrayList<>(List.of(
                // It cannot decompress a message with LogAppendTime, and waits for an offset beyond the end.
                new OldClient("kafka-go", Driver.go("kafka-go"), WITH_LZ4)
                        .belowFetch3(broker)
                        .skipping("append-time 0", "read " + Topics.EMPTY),
                new OldClient("sarama", Driver.go("sarama"), List.of("none", "gzip", "snappy", "zstd"))
                        .belowFetch3(broker),
                new OldClient("sarama-0.10.2", Driver.go("sarama", "0.10.2.0"), WITH_ZSTD),
                // Its three attempts may end before a new topic has a leader.
                new OldClient("scala-0.8.2", Driver.java("0.8.2.2", "StepsScala", zooKeeper), WITH_LZ4)
                        .skipping(Session.ABSENT)));
        clients.add(python("0.10.2", WITH_LZ4).like("python-0.10.1"));
        clients.add(python("0.11", WITH_LZ4));
        for (String version : List.of("1.0.0", "1.1.0", "2.0.0")) {
            clients.add(python(version, WITH_LZ4).like("python-1.0.0"));
        }
        for (String version : List.of("2.1.0", "2.2.0", "2.3.0", "2.4.0", "2.5.0")) {
            clients.add(python(version, WITH_ZSTD).like("python-2.1.0"));
        }
        return clients;
    }

    private static OldClient python(String apiVersion, List<String> codecs) {
        return new OldClient("python-" + apiVersion, Driver.kafkaPython(apiVersion), codecs);
    }

    /** Below version 3, Kafka answers a Fetch for a too large record with no bytes, and the client asks for ever. */
    private OldClient belowFetch3(BrokerKind broker) {
        return broker == BrokerKind.KAFKA ? skipping("read " + Topics.LARGE) : this;
    }

    private OldClient skipping(String... steps) {
        return new OldClient(
                name,
                transcript,
                driver,
                codecs,
                Stream.concat(skipped.stream(), Stream.of(steps)).toList());
    }

    private OldClient like(String other) {
        return new OldClient(name, other, driver, codecs, skipped);
    }
}
