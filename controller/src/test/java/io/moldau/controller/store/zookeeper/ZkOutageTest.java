package io.moldau.controller.store.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.store.OpResult;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.SessionEvent;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.runtime.system.NettyLoopGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.curator.test.KillSession;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** ZooKeeper is away until its client has given up the session, and returns with the same data or with other data. */
class ZkOutageTest {

    /** No session ends because the machine is busy; the tests make the client give up. */
    private static final int SESSION_MS = 60_000;

    @TempDir
    Path directory;

    private final List<Throwable> faults = new CopyOnWriteArrayList<>();
    private final NettyLoopGroup loops = new NettyLoopGroup("test", 1, (where, cause) -> faults.add(cause));
    private final Loop loop = loops.loops().get(0);
    private final List<Long> sessions = new CopyOnWriteArrayList<>();
    private final List<SessionEvent> events = new CopyOnWriteArrayList<>();

    private EmbeddedZooKeeper server;

    @SuppressWarnings("NullAway.Init") // each test registers first
    private ZkMetadataStore store;

    private int port;

    @BeforeEach
    void startServer() throws IOException {
        server = EmbeddedZooKeeper.start(directory.resolve("live"), 0, false);
        port = Integer.parseInt(server.address().servers().replaceFirst(".*:", ""));
    }

    private void register(int sessionMs) {
        store = new ZkMetadataStore(loop, ZkEnsemble.embedded(server.address()), sessionMs, SESSION_MS);
        store.start(event -> {
            events.add(event);
            if (event instanceof SessionEvent.Established established) {
                sessions.add(established.sessionId());
            }
        });
        await(() -> sessions.size() == 1);
        commit(StoreOp.createEphemeral("/broker", StoreOp.NO_DATA));
    }

    @AfterEach
    void stop() {
        store.close();
        server.close();
        loops.close();
        assertThat(faults).isEmpty();
    }

    @Test
    void theSessionAndItsNodesOutliveTheOutage() throws Exception {
        register(SESSION_MS);
        long created = read("/broker").orElseThrow().czxid();

        outage("live");

        assertThat(sessions.get(1)).isEqualTo(sessions.get(0));
        assertThat(read("/broker").orElseThrow().czxid()).isEqualTo(created);
    }

    /** Each client gives up by itself here, which takes its time. */
    @Test
    @Tag("chaos")
    void theSessionOutlivesSeveralClients() throws Exception {
        register(6_000);
        server.close();
        await(() -> store.client().getZookeeperClient().getInstanceIndex() >= 3);

        server = EmbeddedZooKeeper.start(directory.resolve("live"), port, false);

        await(() -> sessions.size() == 2);
        assertThat(sessions.get(1)).isEqualTo(sessions.get(0));
    }

    @Test
    void anEmptyZooKeeperIsSeenInANewSession() throws Exception {
        register(SESSION_MS);

        outage("empty");

        assertThat(sessions.get(1)).isNotEqualTo(sessions.get(0));
        assertThat(read("/broker")).isEmpty();
    }

    @Test
    void aBackupThatHasTheSessionIsSeenInANewSessionToo() throws Exception {
        register(SESSION_MS);
        copy(
                directory.resolve("live/data"),
                Files.createDirectory(directory.resolve("backup")).resolve("data"));
        for (int i = 0; i < 5; i++) {
            commit(StoreOp.create("/later" + i, StoreOp.NO_DATA));
        }

        outage("backup");

        assertThat(sessions.get(1)).isNotEqualTo(sessions.get(0));
        assertThat(read("/later0")).isEmpty();
        await(() -> read("/broker").isEmpty());
    }

    private void outage(String dataAfterwards) throws Exception {
        server.close();
        await(() -> events.contains(new SessionEvent.Suspended()));
        KillSession.kill(store.client().getZookeeperClient().getZooKeeper());
        await(() -> events.contains(new SessionEvent.Lost()));
        server = EmbeddedZooKeeper.start(directory.resolve(dataAfterwards), port, false);
        await(() -> sessions.size() == 2);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    private void commit(StoreOp op) {
        assertThat(this.<List<OpResult>>ask(done -> store.commit(List.of(op), done)))
                .hasSize(1);
    }

    private Optional<StoredNode> read(String path) {
        return ask(done -> store.read(path, done));
    }

    private <T> T ask(Consumer<Consumer<Outcome<T>>> request) {
        CompletableFuture<Outcome<T>> answer = new CompletableFuture<>();
        loop.execute(() -> request.accept(answer::complete));
        await(answer::isDone);
        return answer.join().value();
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(4))
                .pollInterval(Duration.ofMillis(5))
                .pollInSameThread()
                .until(condition);
    }
}
