package io.moldau.process;

import io.moldau.controller.migration.StoreKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;

/** Several brokers, with one ZooKeeper or as a quorum, each in a process of its own. Used by one thread. */
public final class Cluster implements AutoCloseable {

    /** For {@code @MethodSource}: the stores that a test runs on. */
    public static final String STORES = "io.moldau.process.Cluster#stores";

    private static final int VOTERS_FOR_TWO_DEATHS = 5;

    private final IntFunction<Host> hosts;
    private final Path directory;
    private final @Nullable ZooKeeperProcess zooKeeper;
    private final Map<Integer, BrokerProcess> brokers = new LinkedHashMap<>();

    private final Consumer<BrokerProcess> defaults;

    private Cluster(StoreKind store, String name, IntFunction<Host> hosts, Consumer<BrokerProcess> defaults) {
        this.directory = BrokerFixture.freshDirectory(name);
        this.hosts = hosts;
        this.defaults = defaults;
        this.zooKeeper =
                store == StoreKind.ZOOKEEPER ? ZooKeeperProcess.start(hosts.apply(HostNetwork.HERE), directory) : null;
    }

    private Cluster(String zooKeeperRelease, String name) {
        this.directory = BrokerFixture.freshDirectory(name);
        this.hosts = id -> Host.LOCAL;
        this.defaults = broker -> {};
        this.zooKeeper = ZooKeeperProcess.startRelease(zooKeeperRelease, directory);
    }

    /** Starts an older release of ZooKeeper, and no broker yet. */
    public static Cluster onZooKeeper(String release, String name) {
        return new Cluster(release, name);
    }

    /** Both stores, or the one in the property {@code moldau.store}; Kafka's brokers have ZooKeeper only. */
    public static Stream<Named<StoreKind>> stores() {
        String only = BrokerKind.underTest() == BrokerKind.KAFKA ? "zookeeper" : System.getProperty("moldau.store");
        return Stream.of(StoreKind.values())
                .filter(store -> only == null || store.name().equalsIgnoreCase(only))
                .map(store -> Named.of("on " + store, store));
    }

    /** Starts ZooKeeper and brokers with these ids, and waits until each serves clients. */
    public static Cluster start(String name, Consumer<BrokerProcess> setup, int... ids) {
        return start(StoreKind.ZOOKEEPER, name, setup, ids);
    }

    /** The same on either store; in a quorum each of these brokers votes. */
    public static Cluster start(StoreKind store, String name, Consumer<BrokerProcess> setup, int... ids) {
        return new Cluster(store, name, id -> Host.LOCAL, setup).startAll(ids);
    }

    /** Starts each broker on the host with its id, and ZooKeeper, if any, on the host of the tests. */
    public static Cluster start(
            StoreKind store, HostNetwork network, String name, Consumer<BrokerProcess> setup, int... ids) {
        return new Cluster(store, name, network::host, setup).startAll(ids);
    }

    private Cluster startAll(int... ids) {
        try {
            if (zooKeeper != null) {
                Arrays.stream(ids).forEach(id -> add(BrokerKind.underTest(), id, defaults));
            } else {
                // A new quorum waits for all its voters.
                Arrays.stream(ids).forEach(id -> describe(BrokerKind.MOLDAU, id));
                brokers.values().forEach(broker -> defaults.accept(broker.with("quorum.voters", voters())));
                brokers.values().forEach(BrokerProcess::launch);
                brokers.values().forEach(BrokerProcess::awaitReady);
            }
            return this;
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    /** Starts one more broker; in a quorum it observes. */
    public BrokerProcess add(BrokerKind kind, int id, Consumer<BrokerProcess> setup) {
        String voters = voters();
        BrokerProcess broker = describe(kind, id);
        setup.accept(
                zooKeeper == null
                        ? broker.with("quorum.voters", voters)
                        : broker.with("zookeeper.connect", zooKeeper.connect()));
        return broker.start();
    }

    private BrokerProcess describe(BrokerKind kind, int id) {
        BrokerProcess broker = new BrokerProcess(hosts.apply(id), kind, directory.resolve("broker-" + id))
                .with("broker.id", Integer.toString(id));
        brokers.put(id, broker);
        return broker;
    }

    /** All brokers, as {@code quorum.voters} names them. */
    public String voters() {
        return ids().stream().map(id -> id + "@" + broker(id).bootstrap()).collect(Collectors.joining(","));
    }

    /** Adds voters to a quorum until it survives the death of two brokers, as ZooKeeper does anyway. */
    public void prepareForTwoDeaths() {
        while (zooKeeper == null && brokers.size() < VOTERS_FOR_TWO_DEATHS) {
            int id = Collections.max(ids()) + 1;
            MoldauCommand.run(
                    add(BrokerKind.MOLDAU, id, defaults).bootstrap(), 0, "quorum", "add", Integer.toString(id));
        }
    }

    /** The ids of all brokers, whether they run or not. */
    public Set<Integer> ids() {
        return brokers.keySet();
    }

    public ZooKeeperProcess zooKeeper() {
        return Objects.requireNonNull(zooKeeper, "a quorum has no ZooKeeper");
    }

    public BrokerProcess broker(int id) {
        BrokerProcess broker = brokers.get(id);
        if (broker == null) {
            throw new NoSuchElementException("broker " + id);
        }
        return broker;
    }

    /** The addresses of all brokers, whether they run or not. */
    public String bootstrap() {
        return brokers.values().stream().map(BrokerProcess::bootstrap).collect(Collectors.joining(","));
    }

    /** The lines with {@code text} in the log files of all brokers, in the order of their times. */
    public List<String> grep(String text) {
        List<String> found = new ArrayList<>();
        for (BrokerProcess broker : brokers.values()) {
            for (String file : List.of("server.log", "controller.log", "state-change.log")) {
                try (Stream<String> lines = Files.lines(broker.directory().resolve(file))) {
                    lines.filter(line -> line.contains(text)).forEach(found::add);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
        Collections.sort(found);
        return found;
    }

    /** A new admin client that starts from all brokers; the caller closes it. */
    public Admin admin() {
        return Admin.create(Map.of(
                "bootstrap.servers",
                bootstrap(),
                "request.timeout.ms",
                30_000, // then the client gives up on a paused broker
                "default.api.timeout.ms",
                Limits.HANG_MS,
                "metadata.max.age.ms",
                1_000)); // a response of a former controller does not always make the client refresh
    }

    @Override
    public void close() {
        brokers.values().forEach(BrokerProcess::close);
        if (zooKeeper != null) {
            zooKeeper.close();
        }
        brokers.values().forEach(BrokerProcess::assertNoDefect);
    }
}
