package io.moldau.broker.partition;

import static io.moldau.broker.partition.PartitionFixture.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.log.KeyedBatches;
import io.moldau.broker.log.Log;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.Codecs;
import io.moldau.protocol.record.CompressionType;
import io.moldau.protocol.record.RecordBatch;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A broker that cannot load the native library of a codec answers with an error, and serves on. */
class MissingCodecTest {

    /** Loads every class again, and finds no native library. */
    private static final class WithoutLibraries extends URLClassLoader {
        WithoutLibraries(URL[] classPath) {
            super(classPath, ClassLoader.getPlatformClassLoader());
        }

        @Override
        public @Nullable URL findResource(String name) {
            return name.matches(".*\\.(so|dylib|jnilib|dll)") ? null : super.findResource(name);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SNAPPY", "ZSTD"})
    @SuppressWarnings("unchecked")
    void noPathEndsTheBroker(CompressionType codec) throws Exception {
        var classPath = new ArrayList<URL>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            classPath.add(Path.of(entry).toUri().toURL());
        }
        try (var loader = new WithoutLibraries(classPath.toArray(URL[]::new))) {
            var story = (Consumer<ByteBuffer>)
                    loader.loadClass(Story.class.getName()).getConstructor().newInstance();
            story.accept(PartitionFixture.bytes(KeyedBatches.of(codec, 1_000, "a=1")));
        }
    }

    /** Runs without the libraries, on a compressed batch. */
    public static final class Story implements Consumer<ByteBuffer> {
        private final PartitionFixture fixture =
                new PartitionFixture(1).with("cleanup.policy", "compact").with("segment.bytes", 150);

        @Override
        public void accept(ByteBuffer bytes) {
            RecordBatch compressed = new RecordBatch().wrap(bytes, bytes.position());
            String codec = compressed.compression().configName();
            List<String> alarms = new ArrayList<>();
            Codecs.whenUnavailable(alarms::add);
            Partition partition = fixture.lead(ZERO);
            Log log = partition.log();

            assertRefused(compressed, codec);
            assertRefused(compressed, codec);
            assertThat(alarms).singleElement().asString().contains(codec, "java.io.tmpdir");

            // A follower stores such a batch without opening it.
            fixture.on(ZERO, shard -> log.appendAsLeader(compressed, 0, 1_000));
            for (int i = 0; i < 5; i++) {
                assertThat(append(KeyedBatches.of("a=2")).error()).isEqualTo(ErrorCode.NONE);
            }
            fixture.scheduler.advance(60_000);
            assertThat(log.compaction().isDamaged())
                    .as("the cleaner has given up")
                    .isTrue();
            assertThat(log.integrity().quarantine().toAudit()).isNull();
            assertThat(log.dir().isOnline()).isTrue();

            assertThatThrownBy(() ->
                            fixture.on(ZERO, shard -> partition.reads().findOffset(Reader.CONSUMER, 1_000, -1)))
                    .isInstanceOf(ApiException.class)
                    .hasMessageContaining(codec);

            fixture.partitions()
                    .configure(
                            ZERO.topic(),
                            fixture.with("compression.type", codec).topicConfig());
            fixture.scheduler.runReady();
            assertRefused(KeyedBatches.of("a=3"), codec);
        }

        private AppendReply append(RecordBatch batch) {
            return fixture.append(ZERO, batch, 1, 0).get(0);
        }

        private void assertRefused(RecordBatch batch, String codec) {
            AppendReply reply = append(batch);
            assertThat(reply.error()).isEqualTo(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE);
            assertThat(reply.toString()).contains(codec, "java.io.tmpdir");
        }
    }
}
