package io.moldau.compat.old;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Limits;
import io.moldau.process.ZooKeeperProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each old client reports what the {@link Transcripts} of Apache Kafka say. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class OldClientSessions {
    private final Path directory = BrokerFixture.freshDirectory(getClass().getSimpleName());
    private final BrokerProcess broker;

    /** The clients mostly wait. */
    private final ExecutorService sessions = Executors.newFixedThreadPool(6);

    private ZooKeeperProcess zooKeeper;
    private Admin admin;

    OldClientSessions(BrokerKind kind) {
        broker = new BrokerProcess(kind, directory);
    }

    @BeforeAll
    void start() throws Exception {
        zooKeeper = ZooKeeperProcess.start(directory);
        broker.with("zookeeper.connect", zooKeeper.connect())
                .without("auto.create.topics.enable")
                .with("group.initial.rebalance.delay.ms", "0")
                .with("log.retention.ms", "-1")
                .with("log.cleaner.backoff.ms", "100")
                .start();
        admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrap(), "default.api.timeout.ms", Limits.HANG_MS));
        new Topics(admin, broker.bootstrap()).fill();
    }

    @AfterAll
    void stop() {
        sessions.shutdownNow();
        if (admin != null) {
            admin.close();
        }
        broker.close();
        zooKeeper.close();
        broker.assertNoDefect();
    }

    @TestFactory
    Stream<DynamicTest> commonClientsSeeWhatTheySeeWithKafka() {
        return compare(OldClient.common(broker.kind(), zooKeeper.connect()));
    }

    @Tag("chaos")
    @TestFactory
    Stream<DynamicTest> otherClientsSeeWhatTheySeeWithKafka() {
        return compare(OldClient.others(broker.kind(), zooKeeper.connect()));
    }

    /** With its default, and with the version in Debian's settings file. */
    @Tag("chaos")
    @ParameterizedTest
    @ValueSource(strings = {"", "0.10.0"})
    void burrowFindsTheLagOfAGroup(String version) throws Exception {
        Path own = directory.resolve("burrow" + version);
        Transcripts.check(
                broker.kind(),
                "burrow",
                Burrow.transcript(version, admin, broker.bootstrap(), zooKeeper.connect(), own));
    }

    private Stream<DynamicTest> compare(List<OldClient> clients) {
        String selected = System.getProperty("moldau.clients", ".*");
        return clients.stream().filter(client -> client.name().matches(selected)).map(this::begin).toList().stream();
    }

    private DynamicTest begin(OldClient client) {
        Future<?> session = sessions.submit(() -> {
            Path own = directory.resolve(client.name());
            Transcripts.check(
                    broker.kind(), client.transcript(), new Session(client, admin, broker.bootstrap()).run(own));
            return null;
        });
        return DynamicTest.dynamicTest(client.name(), () -> {
            try {
                session.get();
            } catch (ExecutionException e) {
                throw e.getCause(); // a client that is not installed skips its test
            }
        });
    }
}
