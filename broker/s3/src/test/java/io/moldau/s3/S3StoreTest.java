package io.moldau.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.file.FileDisk;
import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.config.StoreConfig;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.assertj.core.api.AbstractThrowableAssert;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Against servers that misbehave. S3StoreIT has a real one. */
@NullUnmarked
class S3StoreTest {
    private static final int LONG_MS = 120_000;
    private static final int SHORT_MS = 400;

    /** On a busy machine the socket's timeout may come before the deadline. */
    private static final String LATE = "no progress for \\d+ ms|timed out";

    private static final int PART_BYTES = 1000;
    private static final String CRC = "x-amz-checksum-crc32c";
    private static final byte[] BODY = {1};

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch end = new CountDownLatch(1);
    private volatile Behaviour behaviour = S3StoreTest::behave;
    private HttpServer server;
    private ObjectStore store;
    private DiskFile file;

    private interface Behaviour {
        void answer(HttpExchange exchange) throws IOException, InterruptedException;
    }

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        file = FileDisk.scratch(directory).open("segment", Disk.Access.WRITE);
        file.write(ByteBuffer.allocate(3 * PART_BYTES), 0);
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.getRequestBody().readAllBytes();
                requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
                behaviour.answer(exchange);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        server.start();
        store = open(LONG_MS, false);
        // Loading the SDK must not count against a short deadline.
        await(store.get("none"));
    }

    private ObjectStore open(int timeoutMs, boolean md5) {
        URI endpoint = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        var s3 = new StoreConfig.S3(
                "bucket", endpoint, "us-east-1", true, new StoreConfig.Keys("id", "secret"), md5, PART_BYTES);
        return new S3Store(new StoreConfig("s3://bucket/p", "p/", s3, timeoutMs, 1, 1));
    }

    private void reopen(int timeoutMs, boolean md5) {
        store.close();
        store = open(timeoutMs, md5);
    }

    @AfterEach
    void stop() throws IOException {
        store.close();
        end.countDown();
        server.stop(0);
        threads.shutdownNow();
        file.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"If-Match", "If-None-Match"})
    void writesNothingToAStoreThatIgnores(String condition) throws Exception {
        behaviour = exchange -> behave(exchange, condition);

        failure(store.putIf("manifest", BODY, ObjectStore.ABSENT))
                .hasMessageContaining("ignores conditional writes (" + condition + ")");
        assertThat(requests).last().isEqualTo("POST /bucket?delete");
        requests.clear();
        failure(store.upload("segment", file, 0, 1)).hasMessageContaining("ignores conditional writes");
        assertThat(requests).isEmpty();
        assertThat(await(store.get("manifest"))).isNull();
    }

    @Test
    void probesAgainAfterAFailureThatShowsNothing() throws Exception {
        behaviour = exchange -> reply(exchange, 403, "<Error><Code>AccessDenied</Code></Error>");
        failure(store.put("a", BODY)).hasMessage("cannot write a in s3://bucket/p: the store answers 403 AccessDenied");

        behaviour = S3StoreTest::behave;
        await(store.put("a", BODY));
        assertThat(requests).last().isEqualTo("PUT /bucket/p/a");
    }

    @Test
    void insistsOnAChecksum() {
        behaviour = exchange -> behave(exchange, CRC);
        failure(store.upload("segment", file, 0, 1)).hasMessageContaining("moldau.remote.s3.checksum=md5");

        reopen(LONG_MS, true);
        failure(store.upload("segment", file, 0, 1)).hasMessageContaining("ignores Content-MD5");
    }

    @Test
    void abortsAnUploadWhosePartIsNotConfirmed() throws Exception {
        CompletableFuture<String> aborted = new CompletableFuture<>();
        behaviour = exchange -> {
            String target = exchange.getRequestURI().toString();
            if (exchange.getRequestMethod().equals("DELETE")) {
                aborted.complete(target);
            }
            behave(exchange, target.contains("partNumber=2") ? CRC : "");
        };

        failure(store.upload("segment", file, 0, 3 * PART_BYTES)).hasMessageContaining("does not confirm");
        assertThat(await(aborted)).isEqualTo("/bucket/p/segment?uploadId=7");
        assertThat(requests).doesNotContain("POST /bucket/p/segment?uploadId=7");
    }

    @Test
    void kafkaFault7_anUploadThatHangsFailsAndLeavesItsFileOpen() throws Exception {
        reopen(SHORT_MS, false);
        behaviour = exchange -> {
            if (exchange.getRequestURI().getPath().endsWith("segment")) {
                end.await();
            }
            behave(exchange);
        };

        CompletableFuture<Void> first = store.upload("segment", file, 0, 1);
        CompletableFuture<Void> queued = store.upload("segment", file, 0, 1);

        failure(first).hasMessageFindingMatch(LATE);
        failure(queued).hasMessageFindingMatch(LATE);
        assertThat(file.read(ByteBuffer.allocate(1), 0)).isOne();
    }

    @Test
    void hangsUpOnAServerThatTrickles() throws Exception {
        reopen(2 * SHORT_MS, false);
        CompletableFuture<IOException> hungUp = new CompletableFuture<>();
        AtomicBoolean asked = new AtomicBoolean();
        behaviour = exchange -> {
            asked.set(true);
            try {
                OutputStream body = beginRange(exchange, 1_000_000);
                while (!end.await(10, TimeUnit.MILLISECONDS)) {
                    body.write(1);
                    body.flush();
                }
            } catch (IOException e) {
                hungUp.complete(e);
            }
        };

        // On a busy machine a request may be late before it is sent.
        for (int attempt = 0; attempt < 50 && !asked.get(); attempt++) {
            failure(store.download("segment", 0, 1_000_000, file, 0)).hasMessageFindingMatch(LATE);
        }
        assertThat(await(hungUp)).isNotNull();
    }

    @Test
    void keepsItsConnection() throws Exception {
        Set<InetSocketAddress> clients = ConcurrentHashMap.newKeySet();
        behaviour = exchange -> {
            clients.add(exchange.getRemoteAddress());
            beginRange(exchange, 100).write(new byte[100]);
        };

        await(store.download("segment", 0, 100, file, 0));
        await(store.get("manifest"));
        await(store.download("segment", 0, 100, file, 0));

        assertThat(clients).hasSize(1);
    }

    @Test
    void anAnswerThatBreaksOffIsNoShortObject() {
        behaviour = exchange -> {
            OutputStream body = beginRange(exchange, 100);
            body.write(new byte[50]);
            body.flush();
        };

        failure(store.download("segment", 0, 100, file, 0)).hasMessageContaining("cannot download segment");
        failure(store.get("manifest")).hasMessageContaining("cannot read manifest");
    }

    @Test
    void transfersThatHangDelayNoSmallRequestAndEndWithTheStore() throws Exception {
        CountDownLatch hanging = new CountDownLatch(2);
        behaviour = exchange -> {
            if (exchange.getRequestURI().getPath().endsWith("segment")) {
                hanging.countDown();
                end.await();
            }
            behave(exchange);
        };
        CompletableFuture<Void> upload = store.upload("segment", file, 0, 1);
        CompletableFuture<Void> download = store.download("segment", 0, 1, file, 0);
        assertThat(hanging.await(1, TimeUnit.MINUTES)).isTrue();

        await(store.put("manifest", BODY));
        store.close();

        for (CompletableFuture<?> request : List.of(upload, download, store.get("manifest"))) {
            failure(request).hasMessageContaining("the store is closed");
        }
    }

    @Test
    void anotherKindOfServerIsNoEmptyBucket() {
        behaviour = exchange -> reply(exchange, 404, "no such route");
        failure(store.get("manifest")).hasMessageContaining("404");
        failure(store.download("segment", 0, 1, file, 0)).hasMessageContaining("404");

        behaviour = exchange -> reply(exchange, 200, "<html><body>Welcome</body></html>");
        failure(store.list("", true, null)).hasMessageContaining("no listing");
        failure(store.download("segment", 1, 1, file, 0)).hasMessageContaining("does not send the range");
    }

    @Test
    void reportsAnObjectThatWasNotDeleted() {
        behaviour = exchange -> reply(
                exchange, 200, "<DeleteResult><Error><Key>p/a</Key><Code>AccessDenied</Code></Error></DeleteResult>");

        failure(store.delete(List.of("a"))).hasMessageContaining("does not delete p/a: AccessDenied");
    }

    private static void behave(HttpExchange exchange) throws IOException {
        behave(exchange, "");
    }

    /** A store that keeps nothing and meets no condition, and that ignores one header. */
    private static void behave(HttpExchange exchange, String ignored) throws IOException {
        var headers = exchange.getRequestHeaders();
        if (exchange.getRequestMethod().equals("GET")) {
            reply(exchange, 404, "<Error><Code>NoSuchKey</Code></Error>");
        } else if (List.of("If-Match", "If-None-Match").stream()
                .anyMatch(name -> headers.containsKey(name) && !name.equals(ignored))) {
            reply(exchange, 412, "<Error><Code>PreconditionFailed</Code></Error>");
        } else {
            if (headers.containsKey(CRC) && !ignored.equals(CRC)) {
                exchange.getResponseHeaders().set(CRC, headers.getFirst(CRC));
            }
            exchange.getResponseHeaders().set("ETag", "\"1\"");
            reply(exchange, 200, "<Result><UploadId>7</UploadId></Result>");
        }
    }

    private static OutputStream beginRange(HttpExchange exchange, int bytes) throws IOException {
        exchange.getResponseHeaders().set("ETag", "\"1\"");
        exchange.getResponseHeaders().set("Content-Range", "bytes 0-" + (bytes - 1) + "/" + bytes);
        exchange.sendResponseHeaders(206, bytes);
        return exchange.getResponseBody();
    }

    private static void reply(HttpExchange exchange, int status, String text) throws IOException {
        exchange.sendResponseHeaders(status, text.length());
        exchange.getResponseBody().write(text.getBytes(UTF_8));
    }

    private static <T> T await(CompletableFuture<T> request) throws Exception {
        return request.get(1, TimeUnit.MINUTES);
    }

    private static AbstractThrowableAssert<?, ?> failure(CompletableFuture<?> request) {
        return assertThatThrownBy(() -> await(request)).cause().isExactlyInstanceOf(IOException.class);
    }
}
