package io.moldau.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Limits;
import io.moldau.process.ZooKeeperProcess;
import io.moldau.process.ZooKeeperView;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A log directory moves between brokers: Apache Kafka 3.9.2 writes it, the broker under test serves the same records at
 * the same offsets and appends more, and Kafka serves it again. All use one ZooKeeper.
 */
@Tag("chaos")
class TakeOverIT {

    private static final int RECORDS = 3_000;

    @Test
    void theSameRecordsAreServed() throws Exception {
        takeOverAndBack(true);
    }

    @Test
    void theSameRecordsAreServedAfterKills() throws Exception {
        takeOverAndBack(false);
    }

    private static void takeOverAndBack(boolean cleanStop) throws Exception {
        List<SampleTopic> topics = SampleTopic.ofEveryCodec(RECORDS);
        Path directory = BrokerFixture.freshDirectory("TakeOverIT");
        try (ZooKeeperProcess zooKeeper = ZooKeeperProcess.start(directory);
                BrokerProcess kafka = broker(BrokerKind.KAFKA, directory, "kafka", zooKeeper);
                BrokerProcess successor = broker(BrokerKind.underTest(), directory, "successor", zooKeeper)) {
            kafka.start();
            for (SampleTopic topic : topics) {
                topic.create(kafka.bootstrap());
                topic.append(kafka.bootstrap(), 1);
            }
            Map<String, List<String>> written = read(kafka, topics);
            end(kafka, cleanStop);

            successor.start();
            assertThat(read(successor, topics)).isEqualTo(written);
            for (SampleTopic topic : topics) {
                topic.append(successor.bootstrap(), 2);
            }
            Map<String, List<String>> extended = read(successor, topics);
            end(successor, cleanStop);

            awaitNoBroker(zooKeeper);
            kafka.start();
            assertThat(read(kafka, topics)).isEqualTo(extended);
        }
    }

    private static BrokerProcess broker(BrokerKind kind, Path directory, String name, ZooKeeperProcess zooKeeper) {
        return new BrokerProcess(kind, directory.resolve(name))
                .with("log.dirs", directory.resolve("shared").toString())
                .with("zookeeper.session.timeout.ms", "15000") // a successor waits for the end of the session
                .with("zookeeper.connect", zooKeeper.connect());
    }

    private static Map<String, List<String>> read(BrokerProcess broker, List<SampleTopic> topics) {
        Map<String, List<String>> checksums = new LinkedHashMap<>();
        topics.forEach(topic -> checksums.put(topic.name(), topic.read(broker.bootstrap())));
        return checksums;
    }

    /**
     * Waits until no broker is registered: Kafka fails to start while the session of a killed broker with its id lives;
     * Moldau waits.
     */
    private static void awaitNoBroker(ZooKeeperProcess zooKeeper) {
        ZooKeeperView stored = new ZooKeeperView(zooKeeper);
        Awaitility.await("the end of all sessions")
                .atMost(Limits.HANG)
                .until(() -> stored.brokers().isEmpty());
    }

    private static void end(BrokerProcess broker, boolean cleanly) {
        if (cleanly) {
            broker.stop();
        } else {
            broker.kill9();
        }
    }
}
