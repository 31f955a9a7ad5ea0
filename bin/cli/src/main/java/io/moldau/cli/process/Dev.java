package io.moldau.cli.process;

import io.moldau.broker.control.quorum.QuorumLog;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.config.BrokerConfig;
import io.moldau.config.Feature;
import io.moldau.config.HttpConfig;
import io.moldau.config.RemoteConfig;
import io.moldau.config.TopicCreationConfig;
import io.moldau.controller.store.zookeeper.EmbeddedDirectory;
import io.moldau.report.Untrusted;
import io.moldau.server.BrokerLauncher;
import io.moldau.server.BrokerLauncher.RunningBroker;
import io.moldau.server.logging.LogSetup;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code moldau dev}: a working cluster in one process, of one broker or several. */
@Command(
        description =
                "Runs a broker, or several, with their own ZooKeeper or quorum, for trying things out on this machine.")
public final class Dev implements Callable<Integer> {

    /** More brokers would be slower and demonstrate nothing new. */
    private static final int MAX_BROKERS = 9;

    private static final int REPLICAS = 3;

    /** The offset from a broker's port to its HTTP port: 9644 for 9092. */
    private static final int TO_HTTP = 552;

    private static final String HTTP_PORT = "moldau.http.port";

    private static final int HIGHEST_PORT = 65_535;

    @Option(
            names = {"-p", "--port"},
            paramLabel = "<port>",
            description = "Where clients connect, several brokers from this port on (default: 9092)")
    private int port = 9092;

    @Option(
            names = "--data",
            paramLabel = "<directory>",
            description = "Directory of all data (default: ./data, or ~/.local/state/moldau/data if that is read-only)")
    private String data;

    @Option(names = "--brokers", paramLabel = "<n>", description = "How many brokers (default: 1)")
    private int brokers = 1;

    @Option(
            names = "--override",
            paramLabel = "<key=value>",
            description = "Sets a key of every broker, and moldau.http.port of the first; may be repeated")
    private List<String> overrides = new ArrayList<>();

    private boolean hasHttps;

    @Option(names = "--secure", description = "With TLS, SCRAM and ACLs; writes the properties that a client needs")
    private boolean secure;

    @Option(names = "--login", description = "As --secure, and the console has TLS and a login")
    private boolean login;

    @Option(
            names = "--quorum",
            description = "Without ZooKeeper: the first three brokers keep the metadata in a Raft log")
    private boolean quorum;

    @Option(names = "--tiered", description = "With tiered storage: a directory among the data is the bucket")
    private boolean tiered;

    private @Nullable DevSecurity security;
    private final Console console;
    private final BrokerLauncher launcher;

    /** A command that starts brokers with {@code launcher}. */
    public Dev(Console console, BrokerLauncher launcher) {
        this.console = console;
        this.launcher = launcher;
        this.data = console.environment().getOrDefault("MOLDAU_DEV_DATA", "data");
    }

    @Override
    public Integer call() throws IOException {
        start();
        BrokerRun.awaitEnd();
        return 0;
    }

    /** Returns when the brokers are ready. */
    StartedBrokers start() throws IOException {
        if (brokers < 1 || brokers > MAX_BROKERS) {
            throw new Failure("--brokers " + brokers + ": from 1 to " + MAX_BROKERS + " fit into one process");
        }
        if (brokers > 1) {
            BrokerConfig.merged(new Properties(), overrides).forEach(this::checkShared);
        }
        secure |= login;
        Path securityFiles = Path.of(data, "security");
        if (!secure && Files.exists(securityFiles)) {
            throw new Failure("the data in " + data + " belongs to a secured cluster: add --secure, or delete "
                    + securityFiles + " to open it to every client");
        }
        checkStore();
        if (tiered) {
            createBucket();
        } else if (Files.exists(bucket())) {
            throw new Failure("the data in " + data + " has records in " + bucket() + ": add --tiered");
        }
        security = secure ? new DevSecurity(securityFiles) : null;
        return new BrokerRun(console, launcher, LogSetup.Audience.DEV)
                .start(
                        config(0, ""),
                        quorum ? this::startTogether : this::startAll,
                        (all, startUp) -> announce(all, startUp));
    }

    private Path bucket() {
        return Path.of(data, "bucket");
    }

    private void createBucket() throws IOException {
        try {
            Files.createDirectories(bucket());
        } catch (FileSystemException e) {
            throw new Failure("--data " + data + ": cannot create the bucket " + bucket(), e);
        }
    }

    private void checkStore() {
        if (quorum && port == 0) {
            throw new Failure("--quorum needs a port other than 0: the voters must know each other's addresses");
        } else if (quorum
                && EmbeddedDirectory.existing(List.of(Path.of(data, "logs").toString()))
                        .isPresent()) {
            throw new Failure("the data in " + data
                    + " belongs to a cluster with ZooKeeper: leave out --quorum, or choose another --data");
        } else if (!quorum && Files.exists(Path.of(data, "logs", QuorumLog.NAME))) {
            throw new Failure("the data in " + data + " belongs to a cluster without ZooKeeper: add --quorum");
        } else if (quorum && brokers == 1 && Files.exists(Path.of(data, "logs-1", QuorumLog.NAME))) {
            // One voter of several would wait for a majority.
            throw new Failure("the data in " + data + " belongs to a quorum of several brokers: add --brokers");
        }
    }

    /** Each voter waits for the others, so the first failure ends the wait for all. */
    private List<RunningBroker> startTogether(BrokerLauncher starter) throws IOException {
        CompletionService<RunningBroker> starts = new ExecutorCompletionService<>(task -> {
            Thread thread = new Thread(task, "start");
            thread.setDaemon(true);
            thread.start();
        });
        for (int id = 0; id < brokers; id++) {
            BrokerConfig config = config(id, "");
            Future<?> unused = starts.submit(() -> starter.start(config));
        }
        List<RunningBroker> running = new ArrayList<>();
        try {
            while (running.size() < brokers) {
                running.add(starts.take().get());
            }
        } catch (ExecutionException e) {
            throw new CompletionException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Failure("interrupted while the brokers start", e);
        }
        running.sort(Comparator.comparingInt(RunningBroker::id));
        if (security != null) {
            security.writeClientFile(running.get(0));
        }
        return running;
    }

    /** The first broker starts the ZooKeeper that all of them use. */
    private List<RunningBroker> startAll(BrokerLauncher starter) throws IOException {
        List<RunningBroker> running = new ArrayList<>();
        String zooKeeper = "";
        for (int id = 0; id < brokers; id++) {
            RunningBroker broker = starter.start(config(id, zooKeeper));
            running.add(broker);
            if (id == 0 && security != null) {
                security.createUser(broker);
                security.writeClientFile(broker);
            }
            zooKeeper = broker.zooKeeper();
        }
        return running;
    }

    private BrokerConfig config(int id, String zooKeeper) {
        String replicas = Integer.toString(Math.min(brokers, REPLICAS));
        Properties properties = new Properties();
        properties.setProperty("broker.id", Integer.toString(id));
        properties.setProperty(
                "listeners", (secure ? "SASL_SSL" : "PLAINTEXT") + "://localhost:" + (port == 0 ? 0 : port + id));
        properties.setProperty(HTTP_PORT, Integer.toString(httpPort(id)));
        properties.setProperty("log.dirs", data + "/logs" + (id == 0 ? "" : "-" + id));
        properties.setProperty(TopicCreationConfig.GROW, "true");
        properties.setProperty(Feature.GROUPS.key(), "1");
        properties.setProperty(Feature.SHARE.key(), "1");
        properties.setProperty(Feature.PARTITIONS.key(), "1");
        properties.setProperty("default.replication.factor", replicas);
        properties.setProperty("offsets.topic.replication.factor", replicas);
        properties.setProperty("transaction.state.log.replication.factor", replicas);
        properties.setProperty("min.insync.replicas", brokers < REPLICAS ? "1" : "2");
        if (tiered) {
            properties.setProperty(RemoteConfig.ENABLE, "true");
            properties.setProperty(
                    RemoteConfig.URL,
                    bucket().toAbsolutePath().normalize().toUri().toString());
            // So that records reach the bucket, and leave the disk, while the user looks on.
            properties.setProperty("log.segment.bytes", Integer.toString(8 << 20));
            properties.setProperty("log.roll.ms", "10000");
            properties.setProperty("log.local.retention.ms", "10000");
            properties.setProperty("remote.log.manager.task.interval.ms", "2000");
        }
        if (security != null) {
            properties.putAll(security.brokerSettings(login));
        }
        if (quorum) {
            properties.setProperty(
                    "quorum.voters",
                    IntStream.range(0, Math.min(brokers, REPLICAS))
                            .mapToObj(voter -> voter + "@localhost:" + (port + voter))
                            .collect(Collectors.joining(",")));
        } else if (!zooKeeper.isEmpty()) {
            properties.setProperty("zookeeper.connect", zooKeeper);
        }
        HttpConfig http = BrokerConfig.of(properties, overrides).http();
        // Without a login, neither other machines nor the visitors of a secured cluster may change it unasked.
        properties.setProperty(
                "moldau.http.actions.enable",
                Boolean.toString(http.protection().hasLogin() || !(secure || http.isExposed())));
        hasHttps = http.protection().hasTls();
        Map<String, String> all = BrokerConfig.merged(properties, overrides);
        int firstHttp =
                fixedPort(BrokerConfig.merged(new Properties(), overrides).getOrDefault(HTTP_PORT, ""));
        if (firstHttp > 0) {
            all.put(HTTP_PORT, Integer.toString(firstHttp + id));
        }
        return BrokerConfig.of(all);
    }

    /** Refuses an override with which the brokers would collide. */
    private void checkShared(String key, String value) {
        String override = "--override " + key + "=" + value + ": ";
        boolean namesPort = (key.equals("listeners") || key.equals("advertised.listeners"))
                && value.matches(".*:[1-9]\\d*\\s*(,.*)?");
        if (namesPort
                || key.equals("log.dirs")
                || (key.equals("broker.id") && !value.strip().equals("-1"))) {
            throw new Failure(override + "each of the " + brokers
                    + " brokers needs its own; --port and --data choose their ports and directories");
        }
        int firstHttp = key.equals(HTTP_PORT) ? fixedPort(value) : 0;
        if (firstHttp > 0 && port > 0 && Math.abs(firstHttp - port) < brokers) {
            throw new Failure(override + "the brokers take " + brokers
                    + " ports from there on, and as many from --port " + port + " on; keep the two apart");
        }
    }

    /** 0 for a text that names no particular port. */
    private static int fixedPort(String text) {
        return text.strip().matches("\\d{1,5}") ? Integer.parseInt(text.strip()) : 0;
    }

    private int httpPort(int id) {
        int wanted = port + id + TO_HTTP;
        return port == 0 || wanted > HIGHEST_PORT ? 0 : wanted;
    }

    private void announce(List<RunningBroker> running, Duration startUp) {
        PrintStream out = console.out();
        String address = running.get(0).advertised().get(0).hostAndPort();
        String moldau = Untrusted.word(console.environment().getOrDefault("MOLDAU_COMMAND", "bin/moldau"));
        String bootstrap = address.equals("localhost:9092") ? "" : " -b " + Untrusted.word(address);
        String options = security == null
                ? bootstrap
                : " --config " + Untrusted.word(security.clientFile().toString());
        out.printf(
                Locale.ROOT,
                "Moldau is ready at %s after %.2f s, data in %s%n",
                running.stream()
                        .map(broker -> broker.advertised().get(0).hostAndPort())
                        .collect(Collectors.joining(",")),
                startUp.toMillis() / 1e3,
                data);
        if (tiered) {
            out.println("  " + moldau + " topic create greetings -c remote.storage.enable=true" + options);
        }
        out.println("  echo hello | " + moldau + " produce greetings" + options);
        out.println("  " + moldau + " consume greetings --from beginning" + options);
        if (tiered) {
            out.println("  ls -R " + Untrusted.word(bucket().toString()) + " shows the records after some seconds");
        }
        if (security != null) {
            out.println("  kcat -F " + Untrusted.word(security.clientFile().toString()) + " -C -t greetings");
        }
        out.println((hasHttps ? "  https://" : "  http://") + running.get(0).http() + " shows the cluster in a browser"
                + (login && security != null ? "; " + security.login() : ""));
        out.println("Ctrl-C stops it; its log files are in " + BrokerRun.logDirectory(console));
    }
}
