package io.moldau.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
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
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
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
    private static final String SSE = "x-amz-server-side-encryption";
    private static final byte[] BODY = {1};

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch end = new CountDownLatch(1);
    private final Set<String> written = ConcurrentHashMap.newKeySet();
    private volatile String matching = "\"1\"";
    private volatile Behaviour behaviour = this::behave;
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

    private void reopen(String scheme, HttpServer at, StoreConfig.Options options) {
        store.close();
        URI endpoint = URI.create(scheme + "://127.0.0.1:" + at.getAddress().getPort());
        var keys = new StoreConfig.Keys("id", "secret", "token");
        var s3 = new StoreConfig.S3("bucket", endpoint, "us-east-1", true, keys, false, PART_BYTES, options);
        store = new S3Store(new StoreConfig("s3://bucket/p", "p/", s3, LONG_MS, 1, 1));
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

    @ParameterizedTest
    @ValueSource(strings = {"1", "\"1\""})
    void replacesAnObjectInAStoreThatWantsTheETagAs(String form) throws Exception {
        matching = form;

        String version = await(store.putIf("manifest", BODY, ObjectStore.ABSENT));

        assertThat(await(store.putIf("manifest", BODY, version))).isNotNull();
        assertThat(await(store.putIf("manifest", BODY, "\"2\""))).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"If-Match", "If-None-Match"})
    void writesNothingToAStoreThatRefusesEach(String condition) {
        behaviour = exchange -> {
            if (exchange.getRequestHeaders().containsKey(condition)) {
                reply(exchange, 412, "<Error><Code>PreconditionFailed</Code></Error>");
            } else {
                behave(exchange);
            }
        };

        failure(store.upload("segment", file, 0, 1)).hasMessageContaining("that it must accept (" + condition);
        assertThat(written).isEmpty();
    }

    @Test
    void sendsTheTokenAndTheEncryptionWithEachObjectAndTheStorageClassWithSegments() throws Exception {
        Map<String, String> sent = new ConcurrentHashMap<>();
        behaviour = exchange -> {
            var headers = exchange.getRequestHeaders();
            sent.put(
                    exchange.getRequestURI().toString(),
                    headers.getFirst("x-amz-security-token") + " " + headers.getFirst(SSE) + " "
                            + headers.getFirst(SSE + "-aws-kms-key-id") + " "
                            + headers.getFirst("x-amz-storage-class"));
            behave(exchange);
        };
        reopen("http", server, new StoreConfig.Options(null, "aws:kms", "key", "STANDARD_IA"));

        await(store.put("manifest", BODY));
        await(store.upload("small", file, 0, 1));
        await(store.upload("large", file, 0, 2 * PART_BYTES));

        assertThat(sent)
                .containsEntry("/bucket/p/manifest", "token aws:kms key null")
                .containsEntry("/bucket/p/small", "token aws:kms key STANDARD_IA")
                .containsEntry("/bucket/p/large?uploads", "token aws:kms key STANDARD_IA");
    }

    @Test
    void uploadsNothingToAStoreThatIgnoresTheEncryption() {
        behaviour = exchange -> behave(exchange, SSE);
        reopen("http", server, new StoreConfig.Options(null, "AES256", null, null));

        failure(store.upload("segment", file, 0, 1))
                .hasMessageContaining("does not confirm moldau.remote.s3.encryption");
        assertThat(written).doesNotContain("/bucket/p/segment");
    }

    @Test
    void trustsAPrivateAuthorityOnlyIfItIsNamed(@TempDir Path directory) throws Exception {
        Path pem = directory.resolve("ca.pem");
        HttpsServer secure = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        secure.setHttpsConfigurator(new HttpsConfigurator(selfSigned(pem)));
        secure.createContext("/", exchange -> {
            try (exchange) {
                behave(exchange);
            }
        });
        secure.start();
        try {
            reopen("https", secure, new StoreConfig.Options(null, null, null, null));
            failure(store.get("none")).hasMessageContaining("authority in moldau.remote.s3.ca.location");

            reopen("https", secure, new StoreConfig.Options(pem + ".missing", null, null, null));
            failure(store.get("none")).hasMessageContaining("ca.pem.missing is no readable file");

            reopen("https", secure, new StoreConfig.Options(pem.toString(), null, null, null));
            assertThat(await(store.get("none"))).isNull();
        } finally {
            secure.stop(0);
        }
    }

    private static SSLContext selfSigned(Path pem) throws Exception {
        Path file = pem.resolveSibling("store.p12");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-keystore", file.toString()));
        command.addAll(
                List.of("-genkeypair -alias store -keyalg EC -dname CN=store -ext san=ip:127.0.0.1 -storepass secret"
                        .split(" ")));
        assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
        char[] password = "secret".toCharArray();
        KeyStore keys = KeyStore.getInstance(file.toFile(), password);
        Files.writeString(
                pem,
                "-----BEGIN CERTIFICATE-----\n"
                        + Base64.getMimeEncoder()
                                .encodeToString(keys.getCertificate("store").getEncoded())
                        + "\n-----END CERTIFICATE-----\n");
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(keys, password);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(factory.getKeyManagers(), null, null);
        return context;
    }

    @Test
    void probesAgainAfterAFailureThatShowsNothing() throws Exception {
        behaviour = exchange -> reply(exchange, 403, "<Error><Code>AccessDenied</Code></Error>");
        failure(store.put("a", BODY)).hasMessage("cannot write a in s3://bucket/p: the store answers 403 AccessDenied");

        behaviour = this::behave;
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

    private void behave(HttpExchange exchange) throws IOException {
        behave(exchange, "");
    }

    /** A store that keeps names alone, deletes all at once, and ignores one header. */
    private void behave(HttpExchange exchange, String ignored) throws IOException {
        var headers = exchange.getRequestHeaders();
        String key = exchange.getRequestURI().getPath();
        boolean exists = written.contains(key);
        Map<String, Boolean> holds =
                Map.of("If-Match", exists && matching.equals(headers.getFirst("If-Match")), "If-None-Match", !exists);
        if (exchange.getRequestMethod().equals("GET") && !exists) {
            reply(exchange, 404, "<Error><Code>NoSuchKey</Code></Error>");
        } else if (holds.keySet().stream()
                .anyMatch(name -> headers.containsKey(name) && !name.equals(ignored) && !holds.get(name))) {
            reply(exchange, 412, "<Error><Code>PreconditionFailed</Code></Error>");
        } else {
            if (exchange.getRequestMethod().equals("PUT")) {
                written.add(key);
            } else if ("delete".equals(exchange.getRequestURI().getQuery())) {
                written.clear();
            }
            if (headers.containsKey(SSE) && !ignored.equals(SSE)) {
                exchange.getResponseHeaders().set(SSE, headers.getFirst(SSE));
            }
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
