package io.moldau.process;

import io.moldau.config.RemoteConfig;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * A server of S3 on loopback, with one bucket. The program is the one that {@code -Dmoldau.minio} names, or on the PATH,
 * or else installed with micromamba. Closing it deletes its data.
 */
public final class Minio implements AutoCloseable {
    public static final String BUCKET = "moldau";

    private static final String PACKAGE = "minio-server=2025.01.20";
    private static final String USER = "tester";
    private static final String SECRET = "tester-secret";

    private final Path directory;
    private final int port = Ports.free();
    private final S3Client client = S3Client.builder()
            .endpointOverride(URI.create(endpoint()))
            .forcePathStyle(true)
            .region(Region.US_EAST_1)
            .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(USER, SECRET)))
            .build();
    private NativeProgram server;

    /** Starts the server in a fresh directory of this name among the runs, and waits until it has the bucket. */
    public Minio(String name) throws IOException {
        this.directory = BrokerFixture.freshDirectory(name);
        this.server = launch();
        try {
            awaitServer(() -> client.createBucket(bucket -> bucket.bucket(BUCKET)));
        } catch (RuntimeException | AssertionError e) {
            server.close();
            throw e;
        }
    }

    private NativeProgram launch() throws IOException {
        Path output = directory.resolve("minio.out");
        Files.deleteIfExists(output);
        return NativeProgram.start(
                "MinIO",
                output,
                Map.of(
                        "MINIO_ROOT_USER",
                        USER,
                        "MINIO_ROOT_PASSWORD",
                        SECRET,
                        "MINIO_UPDATE",
                        "off",
                        "MINIO_BROWSER",
                        "off"),
                List.of(
                        CondaProgram.find("minio", PACKAGE).toString(),
                        "server",
                        "--address=127.0.0.1:" + port,
                        "--certs-dir=" + directory.resolve("certs"),
                        directory.resolve("data").toString()));
    }

    private void awaitServer(Runnable firstRequest) {
        Awaitility.await("MinIO")
                .atMost(Limits.HANG)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> !server.isAlive() || server.output().contains("API: " + endpoint()));
        if (!server.isAlive()) {
            throw new AssertionError(server.tail());
        }
        Awaitility.await("MinIO").atMost(Limits.HANG).ignoreExceptions().untilAsserted(firstRequest::run);
    }

    public int port() {
        return port;
    }

    private String endpoint() {
        return "http://127.0.0.1:" + port;
    }

    /** A client for looking behind the brokers' back; this server closes it. */
    public S3Client client() {
        return client;
    }

    /** The settings of a broker that keeps its bucket below a prefix here. */
    public Map<String, String> settings(String prefix) {
        return settings(prefix, port);
    }

    /** The same through a proxy on loopback. */
    public Map<String, String> settings(String prefix, int proxyPort) {
        return Map.of(
                RemoteConfig.ENABLE,
                "true",
                RemoteConfig.URL,
                "s3://" + BUCKET + "/" + prefix,
                "moldau.remote.s3.endpoint",
                "http://127.0.0.1:" + proxyPort,
                "moldau.remote.s3.region",
                Region.US_EAST_1.id(),
                "moldau.remote.s3.access.key.id",
                USER,
                "moldau.remote.s3.secret.access.key",
                SECRET);
    }

    /** Ends the server at once; its data stays. */
    public void kill() {
        server.close();
    }

    /** Starts the server again after {@link #kill}, and waits for it. */
    public void restart() throws IOException {
        server = launch();
        awaitServer(() -> client.headBucket(bucket -> bucket.bucket(BUCKET)));
    }

    @Override
    public void close() throws IOException {
        client.close();
        server.close();
        Utils.delete(directory.resolve("data").toFile());
    }
}
