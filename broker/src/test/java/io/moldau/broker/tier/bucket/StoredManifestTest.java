package io.moldau.broker.tier.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.checkpoint.EpochStart;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Version 1 of the manifest and of its pages, as buckets have them. */
class StoredManifestTest {
    private static final String MANIFEST = """
            {"version":1,"kind":"whole","clusterId":"c","generation":9,"leaderEpoch":3,"startOffset":5,"endOffset":30,\
            "epochs":[{"epoch":1,"startOffset":5},{"epoch":3,"startOffset":20}],\
            "pages":[{"name":"page-g7-0123456789abcdef.json","baseOffset":0,"endOffset":20,"segments":1,\
            "sizeInBytes":700,"maxTimestampMs":1000}],\
            "segments":[{"name":"00000000000000000020-g9-00000000000000ff","baseOffset":20,"endOffset":30,\
            "sizeInBytes":300,"maxTimestampMs":-1,"lastAppendMs":2001,"crc32c":4000000000,"aborted":2}],\
            "setAside":[{"sinceMs":1500,"epochs":[{"epoch":2,"startOffset":20}],\
            "page":{"name":"page-g8-fedcba9876543210.json","baseOffset":20,"endOffset":25,"segments":1,\
            "sizeInBytes":90,"maxTimestampMs":1200}}],"releasing":true}""";

    private static final String PAGE = """
            {"version":1,"segments":[{"name":"00000000000000000000-g2-0000000000000001","baseOffset":0,"endOffset":20,\
            "sizeInBytes":700,"maxTimestampMs":1000,"lastAppendMs":1001,"crc32c":17,"aborted":0}]}""";

    private final List<RemoteSegment> older =
            List.of(new RemoteSegment("00000000000000000000-g2-0000000000000001", 0, 20, 700, 1000, 1001, 17, 0));

    private static void assertStoredAs(Record value, String json) {
        assertThat(BucketJson.read("key", json.getBytes(StandardCharsets.UTF_8), value.getClass(), 1))
                .isEqualTo(value);
        assertThat(BucketJson.write(value)).asString(StandardCharsets.UTF_8).isEqualTo(json);
    }

    @Test
    void aManifest() {
        assertStoredAs(
                new Manifest(
                        1,
                        Manifest.WHOLE,
                        "c",
                        9,
                        3,
                        5,
                        30,
                        List.of(new EpochStart(1, 5), new EpochStart(3, 20)),
                        List.of(ManifestPage.of("page-g7-0123456789abcdef.json", older)),
                        List.of(new RemoteSegment(
                                "00000000000000000020-g9-00000000000000ff", 20, 30, 300, -1, 2001, 4_000_000_000L, 2)),
                        List.of(new Manifest.SetAside(
                                1500,
                                List.of(new EpochStart(2, 20)),
                                new ManifestPage("page-g8-fedcba9876543210.json", 20, 25, 1, 90, 1200))),
                        true),
                MANIFEST);
    }

    @Test
    void aPage() {
        assertStoredAs(new ManifestPage.Content(1, older), PAGE);
    }
}
