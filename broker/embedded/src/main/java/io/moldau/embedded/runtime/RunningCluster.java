package io.moldau.embedded.runtime;

import io.moldau.admin.ClusterAdmin;
import io.moldau.admin.NewTopic;
import io.moldau.broker.Broker;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.config.BrokerConfig;
import io.moldau.config.ClientConfig;
import io.moldau.config.Endpoint;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.raft.SharedTree;
import io.moldau.embedded.EmbeddedCluster;
import io.moldau.protocol.runtime.system.NettyLoopGroup;
import io.moldau.protocol.runtime.system.SystemClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The brokers of a test around a tree of metadata in memory, so that any of them may end. */
final class RunningCluster implements EmbeddedCluster {

    static final String HOST = "localhost";

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final ClusterThreads threads;
    private final Path directory;
    private final Credentials credentials;
    private final BrokerSettings settings;
    private final NettyLoopGroup storeLoop;
    private final SharedTree tree;
    private final int[] ports;
    private final Map<Integer, RunningBroker> brokers = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> failure = new CompletableFuture<>();
    private boolean closed;

    private RunningCluster(Plan plan, ClusterThreads threads, Path directory)
            throws IOException, GeneralSecurityException {
        this.threads = threads;
        this.directory = directory;
        this.credentials = new Credentials(plan, directory);
        this.settings = new BrokerSettings(plan, credentials, directory);
        this.ports = plan.ports().stream().mapToInt(Integer::intValue).toArray();
        this.storeLoop = new NettyLoopGroup("store", 1, (where, cause) -> failure.completeExceptionally(cause));
        this.tree = new SharedTree(storeLoop.loops().get(0), SystemClock.INSTANCE);
    }

    static EmbeddedCluster start(Plan plan) {
        ClusterThreads threads = new ClusterThreads();
        CompletableFuture<Boolean> unused = threads.start(Preloading::run);
        try {
            return threads.call("start the cluster", () -> start(plan, threads));
        } catch (IllegalStateException e) {
            threads.awaitEnd();
            throw e;
        }
    }

    private static RunningCluster start(Plan plan, ClusterThreads threads) throws Exception {
        Path directory = Files.createTempDirectory("moldau-");
        RunningCluster cluster = null;
        try {
            cluster = new RunningCluster(plan, threads, directory);
            cluster.startAll(plan.topics());
            return cluster;
        } catch (Exception | Error e) {
            if (cluster != null) {
                cluster.endAll();
            }
            delete(directory);
            throw e;
        }
    }

    private void startAll(List<Topic> topics) throws Exception {
        for (int id = 0; id < ports.length; id++) {
            launch(id);
        }
        for (int id = 0; id < ports.length; id++) {
            ports[id] = awaitStart(id);
        }
        awaitAll("the brokers do not find each other", image -> image.brokers().size() == ports.length);
        create(topics);
    }

    private void launch(int id) {
        BrokerConfig config = settings.of(id, ports[id]);
        if (id == 0) {
            config.warnings().forEach(LoggerFactory.getLogger(RunningCluster.class)::error);
        }
        brokers.put(id, new RunningBroker(config, tree, cause -> onFailure(id, cause)));
    }

    /** The port of the clients' listener. */
    private int awaitStart(int id) throws Exception {
        return await(
                        "broker " + id + " does not start",
                        Objects.requireNonNull(brokers.get(id)).started())
                .advertised()
                .get(0)
                .port();
    }

    /** A process would halt. Here the broker ends, and the test learns why from its next call. */
    private void onFailure(int id, Throwable cause) {
        LoggerFactory.getLogger(RunningCluster.class).error("broker {} has failed", id, cause);
        failure.completeExceptionally(new IllegalStateException("broker " + id + " has failed: " + cause, cause));
        RunningBroker failed = brokers.get(id);
        if (failed != null) {
            CompletableFuture<?> unused = threads.start(() -> {
                failed.end();
                return true;
            });
        }
    }

    @Override
    public String bootstrapServers() {
        StringJoiner servers = new StringJoiner(",");
        for (int port : ports) {
            servers.add(HOST + ":" + port);
        }
        return servers.toString();
    }

    @Override
    public Map<String, Object> clientProperties() {
        return properties(null);
    }

    @Override
    public Map<String, Object> clientProperties(String user) {
        return properties(user);
    }

    private Map<String, Object> properties(@Nullable String user) {
        Map<String, Object> properties = credentials.ofClient(user);
        properties.put("bootstrap.servers", bootstrapServers());
        return properties;
    }

    @Override
    public void createTopic(String name, int partitions, Map<String, String> topicSettings) {
        change("create a topic", () -> create(List.of(new Topic(name, partitions, topicSettings))));
    }

    private void create(List<Topic> topics) throws Exception {
        if (topics.isEmpty()) {
            return;
        }
        Endpoint open = anyBroker().advertised().stream()
                .filter(endpoint -> endpoint.listener().equals(settings.openListener()))
                .findFirst()
                .orElseThrow();
        short replicas = (short) Math.min(settings.replicas(), brokers.size());
        try (ClusterAdmin admin = ClusterAdmin.of(ClientConfig.of(Map.of("bootstrap.servers", open.hostAndPort())))) {
            List<CompletableFuture<Void>> created = new ArrayList<>();
            for (Topic topic : topics) {
                created.add(admin.createTopic(
                        new NewTopic(topic.name(), topic.partitions(), replicas, List.of(), topic.settings(), false)));
            }
            for (int i = 0; i < created.size(); i++) {
                try {
                    await("the controller does not answer", created.get(i));
                } catch (ExecutionException e) {
                    Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
                    throw new IllegalArgumentException(
                            "topic " + topics.get(i).name() + ": " + cause.getMessage(), cause);
                }
            }
        }
        for (Topic topic : topics) {
            awaitAll("the topic " + topic.name() + " gets no leaders", image -> {
                TopicMetadata found = image.topic(topic.name());
                return found != null && found.isLed(topic.partitions());
            });
        }
    }

    @Override
    public synchronized int leader(String topic, int partition) {
        requireOpen();
        if (brokers.isEmpty()) {
            return -1;
        }
        PartitionMetadata found = anyBroker().image().partition(topic, partition);
        if (found == null) {
            throw new IllegalArgumentException("there is no partition " + topic + "-" + partition);
        }
        return found.leader();
    }

    private Broker anyBroker() {
        return brokers.values().stream()
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no broker is running"))
                .started()
                .join();
    }

    @Override
    public void stop(int broker) {
        change("stop broker " + known(broker), () -> end(broker, true));
    }

    @Override
    public void kill(int broker) {
        change("kill broker " + known(broker), () -> end(broker, false));
    }

    @Override
    public void restart(int broker) {
        change("restart broker " + known(broker), () -> {
            end(broker, true);
            launch(broker);
            try {
                awaitStart(broker);
            } catch (Exception e) {
                end(broker, false);
                throw e;
            }
            awaitAll(
                    "it does not catch up",
                    image -> image.isLive(broker)
                            && image.topics().keySet().containsAll(storedTopics())
                            && partitions(image).allMatch(partition -> !needs(partition, broker, image)));
        });
    }

    /** The first broker to return learns of the topics a moment after its start. */
    private List<String> storedTopics() {
        return CompletableFuture.supplyAsync(
                        () -> tree.children(StorePaths.TOPICS),
                        storeLoop.loops().get(0))
                .join();
    }

    /** Whether a partition is about to take a broker back: into its ISR, or as the leader that it lacks. */
    private static boolean needs(PartitionMetadata partition, int broker, MetadataImage image) {
        boolean isInSync = partition.isr().contains(broker);
        return partition.replicas().contains(broker) && image.isLive(partition.leader()) != isInSync;
    }

    private int known(int broker) {
        if (broker < 0 || broker >= ports.length) {
            throw new IllegalArgumentException("there is no broker " + broker + ", only 0 to " + (ports.length - 1));
        }
        return broker;
    }

    private void end(int id, boolean cleanly) throws Exception {
        RunningBroker broker = brokers.get(id);
        if (broker == null) {
            return;
        }
        try {
            if (cleanly) {
                await("it does not stop", broker.started().thenCompose(Broker::stop));
            }
        } finally {
            broker.end();
            brokers.remove(id);
        }
        awaitAll(
                "the others do not take over",
                image -> !image.isLive(id)
                        && image.isLive(image.controllerId())
                        && partitions(image).noneMatch(partition -> partition.leader() == id));
    }

    private static Stream<PartitionMetadata> partitions(MetadataImage image) {
        return image.topics().values().stream().flatMap(topic -> topic.partitions().values().stream());
    }

    private interface Change {
        void run() throws Exception;
    }

    private synchronized void change(String what, Change change) {
        requireOpen();
        threads.call(what, (Callable<Boolean>) () -> {
            failure.getNow(null);
            change.run();
            return true;
        });
    }

    private void requireOpen() {
        if (closed) {
            throw new IllegalStateException("the cluster is closed");
        }
    }

    private void awaitAll(String problem, Predicate<MetadataImage> holds) throws Exception {
        await(
                problem,
                () -> brokers.values().stream()
                        .allMatch(broker -> holds.test(broker.started().join().image())));
    }

    private <T> T await(String problem, CompletableFuture<T> result)
            throws InterruptedException, ExecutionException, TimeoutException {
        await(problem, result::isDone);
        return result.get();
    }

    private void await(String problem, BooleanSupplier holds) throws InterruptedException, TimeoutException {
        long startNs = System.nanoTime();
        while (!holds.getAsBoolean()) {
            failure.getNow(null);
            if (System.nanoTime() - startNs > TIMEOUT.toNanos()) {
                throw new TimeoutException(problem + " within " + TIMEOUT.toSeconds() + " s");
            }
            TimeUnit.MILLISECONDS.sleep(1);
        }
    }

    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            threads.call("close the cluster", () -> {
                endAll();
                delete(directory);
                failure.getNow(null);
                return true;
            });
        } finally {
            threads.awaitEnd();
        }
    }

    private void endAll() throws IOException {
        // The store first, so that no broker begins to take over from another.
        storeLoop.close();
        for (RunningBroker broker : brokers.values()) {
            broker.end();
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
