package io.moldau.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.FakeConsole;
import io.moldau.config.BrokerConfig;
import io.moldau.config.RemoteConfig;
import io.moldau.config.StoreConfig;
import io.moldau.server.BrokerLauncher;
import java.io.IOException;
import java.net.BindException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class ProcessCommandsTest {

    @TempDir
    Path directory = Path.of("");

    private final FakeConsole console = new FakeConsole();
    private final List<BrokerConfig> started = new ArrayList<>();

    /** Starts no broker: a running one would block the test until a signal. */
    private final BrokerLauncher launcher = config -> {
        started.add(config);
        throw new IOException(new BindException("localhost:9092: Address already in use"));
    };

    @BeforeEach
    void logIntoTheDirectory() {
        console.environment.put("LOG_DIR", directory.toString());
    }

    @Test
    void devNeedsNoConfiguration() {
        assertThat(console.run(
                        c -> new Dev(c, launcher), "--port", "19", "--data", "/d", "--override", "num.partitions=3"))
                .isEqualTo(1);

        BrokerConfig config = started.get(0);
        assertThat(config.brokerId()).isZero();
        assertThat(config.network().advertised()).hasToString("[PLAINTEXT://localhost:19]");
        assertThat(config.storage().directories()).containsExactly("/d/logs");
        assertThat(config.zooKeeper().embedded()).isTrue();
        assertThat(config.topicCreation().autoCreate()).isTrue();
        assertThat(config.topicCreation().partitions()).isEqualTo(3);
        assertThat(console.err()).contains("cannot listen: localhost:9092: Address already in use");
    }

    @Test
    void devKeepsItsBucketAmongItsData() {
        Path data = directory.resolve("my data #1");
        assertThat(console.run(c -> new Dev(c, launcher), "--data", data.toString(), "--tiered"))
                .isEqualTo(1);

        assertThat(RemoteConfig.of(started.get(0).settings()).enabled()).isTrue();
        assertThat(Path.of(StoreConfig.of(started.get(0).settings()).path()))
                .isEqualTo(data.resolve("bucket"))
                .isDirectory();
    }

    @Test
    void severalBrokersShareTheZooKeeperOfTheFirst() {
        List<String> stopped = new ArrayList<>();
        BrokerLauncher twoOfThree = config -> {
            started.add(config);
            if (started.size() == 3) {
                throw new IOException(new BindException("localhost:21: Address already in use"));
            }
            return new FakeBroker(config, stopped);
        };

        assertThat(console.run(c -> new Dev(c, twoOfThree), "--brokers", "3", "--port", "19", "--data", "/d"))
                .isEqualTo(1);

        BrokerConfig third = started.get(2);
        assertThat(third.brokerId()).isEqualTo(2);
        assertThat(third.network().advertised()).hasToString("[PLAINTEXT://localhost:21]");
        assertThat(third.storage().directories()).containsExactly("/d/logs-2");
        assertThat(third.zooKeeper().servers()).isEqualTo("zk:2181");
        assertThat(third.settings().getInt("default.replication.factor")).isEqualTo(3);
        assertThat(third.settings().getInt("min.insync.replicas")).isEqualTo(2);
        assertThat(stopped)
                .as("what had started ends, the one with the ZooKeeper last")
                .containsExactly("1", "0");
    }

    @Test
    void thereIsALimitToBrokersInOneProcess() {
        assertThat(console.run(c -> new Dev(c, launcher), "--brokers", "0")).isEqualTo(1);
        assertThat(console.run(c -> new Dev(c, launcher), "--brokers", "10")).isEqualTo(1);
        assertThat(console.err()).contains("--brokers 0", "--brokers 10");
        assertThat(started).isEmpty();
    }

    @Test
    void aBrokerReadsItsFileAndItsOverrides() throws IOException {
        Path file = Files.writeString(directory.resolve("server.properties"), "broker.id=7\nnum.partitions=2\n");

        console.run(c -> new BrokerStart(c, launcher), file.toString(), "--override", "num.partitions=4");

        assertThat(started.get(0).brokerId()).isEqualTo(7);
        assertThat(started.get(0).topicCreation().partitions()).isEqualTo(4);
    }

    @Test
    void aFileInAnotherEncodingThanUtf8IsReadAsKafkaReadsIt() throws IOException {
        byte[] text = "# Z\u00fcrich\nbroker.rack=Z\u00fcrich\n".getBytes(StandardCharsets.ISO_8859_1);
        Path file = Files.write(directory.resolve("server.properties"), text);

        console.run(c -> new BrokerStart(c, launcher), file.toString());

        assertThat(started.get(0).rack()).isEqualTo("Z\u00fcrich");
    }

    @Test
    void aMissingFileIsNamed() {
        assertThat(console.run(c -> new BrokerStart(c, launcher), "/no/such.properties"))
                .isEqualTo(1);
        assertThat(console.err()).contains("there is no file /no/such.properties");
    }

    @Test
    void theLogsOfAClusterGetNoNewEmbeddedZooKeeper() throws IOException {
        Path logs = Files.createDirectory(directory.resolve("logs"));
        Files.writeString(logs.resolve("meta.properties"), "version=0\nbroker.id=1\ncluster.id=c\n");
        Path file = Files.writeString(directory.resolve("server.properties"), "log.dirs=" + logs + "\n");

        assertThat(console.run(c -> new BrokerStart(c, BrokerLauncher.local()), file.toString()))
                .isEqualTo(1);

        assertThat(console.err())
                .contains("belongs to cluster c", "moldau recover")
                .doesNotContain("delete");
        assertThat(logs.toFile().list()).containsExactly("meta.properties");
    }

    @Test
    void aLogDirectoryThatCannotBeCreatedIsNamedWithItsKey() throws IOException {
        Path logs = Files.createFile(directory.resolve("file")).resolve("logs");
        Path file = Files.writeString(directory.resolve("server.properties"), "log.dirs=" + logs + "\n");

        assertThat(console.run(c -> new BrokerStart(c, BrokerLauncher.local()), file.toString()))
                .isEqualTo(1);

        assertThat(console.err()).contains("log.dirs=" + logs + ": ", " cannot be used: Not a directory");
    }

    @Test
    void aBrokerThatCannotWriteItsLogFilesDoesNotStart() throws IOException {
        Path logs = Files.createFile(directory.resolve("file")).resolve("logs");
        console.environment.put("LOG_DIR", logs.toString());

        assertThat(console.run(c -> new Dev(c, launcher))).isEqualTo(1);

        assertThat(started).isEmpty();
        assertThat(console.err()).contains("LOG_DIR", logs + " cannot be used: Not a directory");
    }

    @Test
    void stoppingNothingIsAFailure() {
        assertThat(console.run(BrokerStop::new)).isEqualTo(1);
        assertThat(console.err()).contains("no broker to stop", directory.toString());
    }

    @Test
    void aStalePidFileIsRemoved() throws IOException {
        Path stale = Files.writeString(directory.resolve("broker-3.pid"), "nonsense");

        assertThat(console.run(BrokerStop::new, "--id", "4")).isEqualTo(1);
        assertThat(stale).exists();
        assertThat(console.run(BrokerStop::new, "--node-id=3")).isEqualTo(1);
        assertThat(stale).doesNotExist();
    }

    @Test
    void aBrokerIsFoundByItsLogDirectory() {
        assertThat(BrokerStop.logDirectories(Stream.of(
                        new String[] {
                            "-Xmx1G", "-Dkafka.logs.dir=/var/log/my kafka/", "-jar", "moldau.jar", "kafka.Kafka"
                        },
                        new String[] {"-Dkafka.logs.dir=/var/log/../log/my kafka", "-jar", "moldau.jar", "dev"},
                        new String[] {"-c", "sleep"},
                        new String[0])))
                .containsExactly(Path.of("/var/log/my kafka"));
    }

    @Test
    void warnsOfAnIgnoredLog4jConfiguration() {
        assertThat(BrokerRun.loggingIgnored(
                        Map.of("KAFKA_LOG4J_OPTS", "-Dlog4j.configuration=file:/etc/log4j.properties")))
                .get()
                .asString()
                .contains("file:/etc/log4j.properties", "logback.configurationFile");
        assertThat(BrokerRun.loggingIgnored(Map.of("KAFKA_LOG4J_OPTS", "-Dlogback.configurationFile=x.xml")))
                .isEmpty();
        assertThat(BrokerRun.loggingIgnored(Map.of())).isEmpty();
    }

    @Test
    void aBrokersFileMayReferToSecretsElsewhere() throws IOException {
        Path secrets = Files.writeString(directory.resolve("secrets.properties"), "partitions=5\n");
        Path file = Files.writeString(directory.resolve("server.properties"), """
                config.providers=file
                config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider
                num.partitions=${file:%s:partitions}
                """.formatted(secrets));

        console.run(c -> new BrokerStart(c, launcher), file.toString());

        assertThat(started.get(0).topicCreation().partitions()).isEqualTo(5);
        assertThat(started.get(0).warnings()).isEmpty();
    }

    @Test
    void aPidFileSaysWhichProcessIsWhichBroker() throws IOException {
        PidFile written = PidFile.of(directory.resolve("logs"), 5);

        written.write();

        assertThat(PidFile.in(directory.resolve("logs"))).singleElement().satisfies(found -> {
            assertThat(found.brokerId()).isEqualTo("5");
            assertThat(Files.readString(found.path()).strip())
                    .isEqualTo(Long.toString(ProcessHandle.current().pid()));
        });
        written.delete();
        assertThat(PidFile.in(directory.resolve("logs"))).isEmpty();
        assertThat(PidFile.in(directory.resolve("nowhere"))).isEmpty();
    }

    @Test
    void devDoesNotServeSecuredDataWithoutSecurity() throws IOException {
        Files.createDirectory(directory.resolve("security"));

        assertThat(console.run(c -> new Dev(c, launcher), "--data", directory.toString()))
                .isEqualTo(1);
        assertThat(started).isEmpty();
        assertThat(console.err()).contains("add --secure");
    }

    @Test
    void severalBrokersCountTheirHttpPortsFromAnOverride() {
        BrokerLauncher twoOfThree =
                config -> config.brokerId() == 2 ? launcher.start(config) : new FakeBroker(config, new ArrayList<>());

        console.run(c -> new Dev(c, twoOfThree), "--brokers", "3", "--data", "/d", "--override", "moldau.http.port=80");

        assertThat(started.get(0).settings().getInt("moldau.http.port")).isEqualTo(82);
    }

    @Test
    void anOverrideWithWhichBrokersWouldCollideIsNamed() {
        for (String override :
                List.of("moldau.http.port=9090", "log.dirs=/e", "broker.id=4", "listeners=PLAINTEXT://localhost:19")) {
            assertThat(console.run(c -> new Dev(c, launcher), "--brokers", "3", "--data", "/d", "--override", override))
                    .isOne();
            assertThat(console.err()).contains("--override " + override + ": ");
        }
        assertThat(started).isEmpty();
    }

    @Test
    void devQuotesTheCommandsThatItPrints() throws IOException {
        Path data = directory.resolve("my data");
        console.environment.put("MOLDAU_COMMAND", "/my tools/moldau");
        Dev dev = new Dev(console.console(), config -> new FakeBroker(config, new ArrayList<>()));
        new CommandLine(dev).parseArgs("--tiered", "--data", data.toString());

        dev.start().stop();

        assertThat(console.out()).contains("| '/my tools/moldau' produce", "ls -R '" + data + "/bucket' ");
    }

    @ParameterizedTest
    @CsvSource({
        "logs-zookeeper/data, --quorum, leave out --quorum",
        "logs/__cluster_metadata-02181/data, --quorum, leave out --quorum",
        "logs/quorum.log, --brokers=3, add --quorum",
        "logs-1/quorum.log, --quorum, add --brokers",
        "bucket, --brokers=1, add --tiered"
    })
    void devRefusesTheDataOfAnotherKindOfCluster(String path, String option, String advice) throws IOException {
        Files.createDirectories(directory.resolve(path));

        assertThat(console.run(c -> new Dev(c, launcher), "--data", directory.toString(), option))
                .isEqualTo(1);
        assertThat(console.err()).contains(advice);
    }
}
