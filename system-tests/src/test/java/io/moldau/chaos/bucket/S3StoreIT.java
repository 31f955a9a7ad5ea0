package io.moldau.chaos.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.bucket.ObjectStore.Unfinished;
import io.moldau.broker.tier.bucket.ObjectStoreContract;
import io.moldau.config.BrokerConfig;
import io.moldau.config.RemoteConfig;
import io.moldau.config.StoreConfig;
import io.moldau.process.Minio;
import io.moldau.s3.S3Store;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The store behind {@code s3://} against MinIO. */
@Tag("chaos")
@NullUnmarked
class S3StoreIT extends ObjectStoreContract {
    private static Minio minio;

    private final String prefix = "of/" + UUID.randomUUID();

    @BeforeAll
    static void startServer() throws IOException {
        minio = new Minio("S3StoreIT");
    }

    @AfterAll
    static void stopServer() throws IOException {
        minio.close();
    }

    @Override
    protected ObjectStore open() {
        return open(Map.of());
    }

    private ObjectStore open(Map<String, String> more) {
        Map<String, String> settings = new HashMap<>(minio.settings(prefix));
        settings.put("moldau.remote.s3.part.bytes", "5242880");
        settings.putAll(more);
        return new S3Store(StoreConfig.of(BrokerConfig.of(settings).settings()));
    }

    private void reopen(String key, String value) {
        store.close();
        store = open(Map.of(key, value));
    }

    @Test
    void worksWithMd5Sums() throws Exception {
        reopen("moldau.remote.s3.checksum", "md5");

        transfersRangesOfFiles();
        await(store.delete(listed("", true)));
        assertThat(listed("", true)).isEmpty();
    }

    @Test
    void aMissingBucketIsNoMissingObject() throws Exception {
        reopen(RemoteConfig.URL, "s3://another");

        try (DiskFile file = file("f", new byte[0])) {
            for (CompletableFuture<?> request : List.of(
                    store.get("m"),
                    store.putIf("m", bytes("x"), "\"1\""),
                    store.download("m", 0, 1, file, 0),
                    store.list("", true, null))) {
                assertThatThrownBy(() -> await(request))
                        .cause()
                        .isExactlyInstanceOf(IOException.class)
                        .hasMessageContainingAll("s3://another", "NoSuchBucket");
            }
        }
    }

    @Test
    void saysThatTheSecretIsWrong() {
        reopen("moldau.remote.s3.secret.access.key", "mistyped");

        assertThatThrownBy(() -> await(store.get("m")))
                .hasMessageContaining("403 SignatureDoesNotMatch")
                .hasMessageNotContaining("mistyped");
    }

    @Test
    void findsAndAbortsTheUploadOfAKilledBroker() throws Exception {
        String id = minio.client()
                .createMultipartUpload(upload -> upload.bucket(Minio.BUCKET).key(prefix + "/t/0/s.log"))
                .uploadId();

        assertThat(await(store.unfinished("t/1/"))).isEmpty();
        List<Unfinished> found = await(store.unfinished("t/0/"));
        assertThat(found).extracting(Unfinished::key).containsExactly("t/0/s.log");
        await(store.abort(found.get(0)));
        await(store.abort(found.get(0)));
        assertThat(await(store.unfinished("t/0/"))).isEmpty();
        assertThatThrownBy(() -> minio.client()
                        .listParts(parts -> parts.bucket(Minio.BUCKET)
                                .key(prefix + "/t/0/s.log")
                                .uploadId(id)))
                .hasMessageContaining("does not exist");
    }

    @Test
    void listsAndDeletesMoreThanAPage() throws Exception {
        List<String> keys = IntStream.range(1000, 2010).mapToObj(i -> "t/" + i).toList();
        await(CompletableFuture.allOf(
                keys.stream().map(key -> store.put(key, bytes("x"))).toArray(CompletableFuture[]::new)));

        assertThat(listed("t/", true)).isEqualTo(keys);
        await(store.delete(keys));
        assertThat(listed("", true)).isEmpty();
    }

    @Test
    void goesOnWhenTheServerIsBack() throws Exception {
        await(store.put("m", bytes("x")));
        minio.kill();
        try {
            assertThatThrownBy(() -> await(store.get("m"))).hasCauseExactlyInstanceOf(IOException.class);
        } finally {
            minio.restart();
        }

        assertThat(await(store.get("m")).bytes()).isEqualTo(bytes("x"));
    }
}
