package io.moldau.controller.store.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.MetadataStoreContract;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.ProducerIdBlockNode;
import io.moldau.controller.store.SessionEvent;
import io.moldau.controller.store.StoreLayout;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.runtime.system.NettyLoopGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test has a chroot of its own on one server, which tests the chroot as well. */
@SuppressWarnings("try") // ZooKeeper's close throws InterruptedException
class ZkMetadataStoreTest extends MetadataStoreContract {

    /** The longest that the server grants: no session ends because the machine is busy. */
    private static final int SESSION_TIMEOUT_MS = 60_000;

    @TempDir
    static Path directory;

    private static EmbeddedZooKeeper server;
    private static NettyLoopGroup loops;
    private static final AtomicInteger CHROOTS = new AtomicInteger();

    private final List<SessionEvent> events = new CopyOnWriteArrayList<>();
    private static final List<Throwable> FAULTS = new CopyOnWriteArrayList<>();
    private ZkMetadataStore store;
    private ZkMetadataStore other;
    private String chroot;

    @BeforeAll
    static void startServer() throws IOException {
        server = EmbeddedZooKeeper.start(directory, 0, false);
        loops = new NettyLoopGroup("test", 1, (where, cause) -> FAULTS.add(cause));
    }

    @AfterAll
    static void stopServer() {
        server.close();
        loops.close();
    }

    @BeforeEach
    void connect() {
        chroot = "/deep/chroot" + CHROOTS.getAndIncrement();
        ZkAddress address = new ZkAddress(server.address().servers(), chroot);
        List<SessionEvent> othersEvents = new CopyOnWriteArrayList<>();
        store = started(address, events);
        other = started(address, othersEvents);
        await(() -> !events.isEmpty() && !othersEvents.isEmpty());
    }

    @AfterEach
    void disconnect() {
        store.close();
        other.close();
        assertThat(FAULTS).isEmpty();
    }

    private static ZkMetadataStore started(ZkAddress address, List<SessionEvent> seen) {
        ZkMetadataStore started =
                new ZkMetadataStore(loop(), ZkEnsemble.embedded(address), SESSION_TIMEOUT_MS, SESSION_TIMEOUT_MS);
        started.start(seen::add);
        return started;
    }

    /** The store itself reads node by node until it has learnt the server's release. */
    @Test
    void severalRequestsForManyNodesGiveOneAnswer() throws Exception {
        String chroot = "/many" + CHROOTS.getAndIncrement();
        List<String> paths = IntStream.range(0, 5_500).mapToObj(i -> "/n" + i).toList();
        List<String> present = List.of("/n0", "/n999", "/n1000", "/n4321", "/n5499");
        var answer = new CompletableFuture<Outcome<Map<String, StoredNode>>>();
        try (var client = new ZooKeeper(server.address().servers(), SESSION_TIMEOUT_MS, event -> {})) {
            client.create(chroot, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            for (String path : present) {
                client.create(chroot + path, path.getBytes(UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }

            onLoop(() -> ZkMultiRead.read(client, chroot, paths, loop(), answer::complete));
            await(answer::isDone);
        }

        assertThat(answer.join().value())
                .containsOnlyKeys(present)
                .allSatisfy(
                        (path, node) -> assertThat(node.data()).asString(UTF_8).isEqualTo(path));
    }

    @Test
    void aCommitThatIsTooLargeIsRefusedAndKeepsTheConnection() {
        CompletableFuture<Outcome<?>> answer = new CompletableFuture<>();
        onLoop(() -> store.commit(List.of(StoreOp.create("/large", new byte[2 << 20])), answer::complete));
        await(answer::isDone);

        assertThat(answer.join().toString()).contains("jute.maxbuffer");
        assertThat(events).hasSize(1);
    }

    /** Kafka parses whatever is not null. Restores and migrations write with these operations too. */
    @Test
    void aNodeWithoutDataIsNullInZooKeeper() throws Exception {
        layOut();
        commitNow(StoreOp.create("/copied", new byte[0]));
        commitNow(StoreOp.create("/emptied", new byte[1]));
        commitNow(StoreOp.set("/emptied", new byte[0], 0));

        for (String path : List.of(StorePaths.PRODUCER_ID_BLOCK, "/copied", "/emptied")) {
            assertThat(store.client().getData().forPath(chroot + path)).as(path).isNull();
        }
    }

    @Test
    void aStartMendsTheEmptyBlockOfProducerIdsOfAnEarlierReleaseOnce() throws Exception {
        String path = chroot + StorePaths.PRODUCER_ID_BLOCK;
        layOut();
        store.client().setData().forPath(path, new byte[0]);

        layOut();
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> store.client().getData().forPath(path) == null);
        layOut();
        commitNow(StoreOp.create("/later", StoreOp.NO_DATA));
        assertThat(store.client().checkExists().forPath(path).getVersion()).isEqualTo(2);

        byte[] block = new ProducerIdBlockNode(1, 0, 999).encode();
        commitNow(StoreOp.set(StorePaths.PRODUCER_ID_BLOCK, block, 2));
        layOut();
        commitNow(StoreOp.create("/last", StoreOp.NO_DATA));
        assertThat(store.client().getData().forPath(path)).isEqualTo(block);
    }

    private void layOut() {
        CompletableFuture<Outcome<?>> answer = new CompletableFuture<>();
        onLoop(() -> StoreLayout.create(store, answer::complete));
        await(answer::isDone);
        assertThat(answer.join().isDone()).isTrue();
    }

    private void commitNow(StoreOp op) {
        CompletableFuture<Outcome<?>> answer = new CompletableFuture<>();
        onLoop(() -> store.commit(List.of(op), answer::complete));
        await(answer::isDone);
        assertThat(answer.join().isDone()).isTrue();
    }

    private static Loop loop() {
        return loops.loops().get(0);
    }

    @Override
    protected MetadataStore store() {
        return store;
    }

    @Override
    protected MetadataStore otherStore() {
        return other;
    }

    @Override
    protected void onLoop(Runnable action) {
        loop().execute(action);
    }

    @Override
    protected void await(BooleanSupplier condition) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(4))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .until(condition::getAsBoolean);
    }

    @Override
    protected void expireSession() {
        long before = store.sessionId();
        try {
            ZooKeeper client = store.client().getZookeeperClient().getZooKeeper();
            // The server ends a session when another client closes it; the two take it from each other until then.
            byte[] password = client.getSessionPasswd();
            await(() -> close(before, password));
            await(() -> store.sessionId() != before);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** Whether the session has ended. */
    private boolean close(long session, byte[] password) {
        try (ZooKeeper other =
                new ZooKeeper(server.address().servers(), SESSION_TIMEOUT_MS, event -> {}, session, password)) {
            await(() -> other.getState().isConnected() || !other.getState().isAlive());
            return !other.getState().isAlive();
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    protected void close(MetadataStore closing) {
        closing.close();
    }

    @Override
    protected void breakConnection() {
        try {
            store.client().getZookeeperClient().getZooKeeper().getTestable().closeSocket();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Override
    protected List<SessionEvent> sessionEvents() {
        return events;
    }
}
