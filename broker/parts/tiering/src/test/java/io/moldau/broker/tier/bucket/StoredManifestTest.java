package io.moldau.broker.tier.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.checkpoint.EpochStart;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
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

    /** As release 0.8.0 writes it. */
    private static final String CHECKED = """
            {"version":1,"kind":"whole","clusterId":"c","generation":1,"leaderEpoch":3,"startOffset":0,"endOffset":20,\
            "epochs":[{"epoch":3,"startOffset":0}],"pages":[],\
            "segments":[{"name":"00000000000000000000-g2-0000000000000001","baseOffset":0,"endOffset":20,\
            "sizeInBytes":700,"maxTimestampMs":1000,"lastAppendMs":1001,"crc32c":17,"aborted":0,\
            "checksums":[0,2685849682,3007718310]}],"setAside":[],"releasing":false,"era":2,"checksum":"7d479415"}""";

    private final List<RemoteSegment> older = List.of(
            new RemoteSegment("00000000000000000000-g2-0000000000000001", 0, 20, 700, 1000, 1001, 17, 0, List.of()));

    private static void assertStoredAs(Record value, String json) {
        assertThat(BucketJson.read("key", json.getBytes(StandardCharsets.UTF_8), value.getClass(), 1))
                .isEqualTo(value);
        // Release 0.7.0 skips the field that it does not know.
        assertThat(BucketJson.write(value))
                .asString(StandardCharsets.UTF_8)
                .matches(Pattern.quote(json.substring(0, json.length() - 1)) + ",\"checksum\":\"[0-9a-f]{8}\"}");
    }

    private static Manifest read(byte[] bytes) {
        return BucketJson.read("key", bytes, Manifest.class, 1);
    }

    @Test
    void aManifestWithChecksums() {
        Manifest expected = Manifest.empty("c", 0)
                .next("c", 3)
                .withEra(2)
                .withOffsets(0, 20, List.of(new EpochStart(3, 0)))
                .withSegments(
                        List.of(),
                        List.of(older.get(0).withChecksumsOf(List.of(new byte[0], new byte[] {1}, new byte[] {2}))));
        assertThat(read(CHECKED.getBytes(StandardCharsets.UTF_8))).isEqualTo(expected);
        assertThat(BucketJson.write(expected)).asString(StandardCharsets.UTF_8).isEqualTo(CHECKED);
    }

    @Test
    void noChangedBitGivesAnotherManifest() {
        byte[] bytes = CHECKED.getBytes(StandardCharsets.UTF_8);
        Manifest intact = read(bytes);
        for (int bit = 0; bit < bytes.length * 8; bit++) {
            byte[] changed = bytes.clone();
            changed[bit / 8] ^= (byte) (1 << (bit % 8));
            try {
                assertThat(read(changed)).isEqualTo(intact);
            } catch (UncheckedIOException e) {
                assertThat(e).hasCauseInstanceOf(DamagedObjectException.class);
            }
        }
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
                                "00000000000000000020-g9-00000000000000ff",
                                20,
                                30,
                                300,
                                -1,
                                2001,
                                4_000_000_000L,
                                2,
                                List.of())),
                        List.of(new Manifest.SetAside(
                                1500,
                                List.of(new EpochStart(2, 20)),
                                new ManifestPage("page-g8-fedcba9876543210.json", 20, 25, 1, 90, 1200))),
                        true,
                        0,
                        0),
                MANIFEST);
    }

    @Test
    void aManifestWithAnAssumedStart() {
        assertStoredAs(Manifest.empty("c", 5).next("c", 3).withAssumedStart(5), """
                {"version":1,"kind":"whole","clusterId":"c","generation":1,"leaderEpoch":3,"startOffset":5,"endOffset":5,\
                "epochs":[],"pages":[],"segments":[],"setAside":[],"releasing":false,"assumedStart":5}""");
    }

    @Test
    void aPage() {
        assertStoredAs(new ManifestPage.Content(1, older), PAGE);
    }
}
