package io.moldau.broker.tier.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.bucket.ObjectStore.Content;
import io.moldau.broker.tier.bucket.ObjectStore.Unfinished;
import io.moldau.broker.tier.bucket.ObjectStoreContract;
import io.moldau.config.StoreConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;

@NullUnmarked
class DirectoryStoreTest extends ObjectStoreContract {
    private static final int INCREMENTS = 100;

    private Path root;

    @Override
    protected ObjectStore open() throws IOException {
        root = Files.createDirectories(files.resolve("bucket"));
        return at(root, files);
    }

    private static ObjectStore at(Path root, Path logDirectory) {
        return new DirectoryStore(new StoreConfig("file://" + root, root.toString(), null, 30_000, 2, 2), logDirectory);
    }

    @Test
    void noKeyLeavesTheDirectory() {
        String longName = "x".repeat(200);
        for (String key : List.of("../x", "a/../../x", "/x", "a//b", "", ".moldau/lock-0", "a~1", longName + "..")) {
            assertThatThrownBy(() -> await(store.put(key, bytes("x"))), key).hasMessageContaining("no valid key");
        }
        assertThatThrownBy(() -> await(store.list("../", true, null))).hasMessageContaining("no valid key");
        assertThatThrownBy(() -> await(store.abort(new Unfinished("a", "/../../x"))))
                .hasMessageContaining("no id");
        assertThat(root).isEmptyDirectory();
    }

    @Test
    void takesTheLongestNameOfATopic() throws Exception {
        String directory = "topics/." + "n".repeat(248) + "-" + "i".repeat(22) + "/";
        await(store.put(directory + "0/m", bytes("x")));

        assertThat(listed("topics/", false)).containsExactly(directory);
        assertThat(listed(directory, true)).containsExactly(directory + "0/m");
        await(store.delete(List.of(directory + "0/m")));
        assertThat(root.resolve("topics")).doesNotExist();
    }

    @Test
    void aVolumeThatIsNotMountedIsNoEmptyBucket() throws Exception {
        await(store.put("m", bytes("x")));
        Path volume = Files.move(root, files.resolve("elsewhere"));
        assertEveryRequestFails("is no directory");

        Files.createDirectory(root);
        assertEveryRequestFails("mount the volume");
        store.close();
        store = at(root, files);
        assertEveryRequestFails("mount the volume");

        Files.delete(root);
        Files.move(volume, root);
        assertThat(await(store.get("m"))).isNotNull();
        assertThat(files.resolve(DirectoryStore.NOTE)).hasContent("0\n" + root);
    }

    @Test
    void worksWithoutItsLogDirectory() throws Exception {
        store.close();
        store = at(root, files.resolve("failed"));

        readsWhatWasWrittenLast();
    }

    private void assertEveryRequestFails(String reason) throws IOException {
        try (DiskFile file = file("f", bytes("x"))) {
            for (CompletableFuture<?> request : List.of(
                    store.get("m"),
                    store.putIf("m", bytes("y"), ObjectStore.ABSENT),
                    store.upload("s", file, 0, 1),
                    store.download("m", 0, 1, file, 0),
                    store.list("", true, null),
                    store.unfinished(""),
                    store.delete(List.of("m")))) {
                assertThatThrownBy(() -> await(request))
                        .cause()
                        .isExactlyInstanceOf(IOException.class)
                        .hasMessageContaining(reason);
            }
        }
    }

    @Test
    void whatAKilledWriterLeftIsAnUnfinishedUpload() throws Exception {
        Files.write(Files.createDirectories(root.resolve("t/0")).resolve("s.log~17"), bytes("half"));

        assertThat(listed("", true)).isEmpty();
        assertThat(listed("", false)).isEmpty();
        assertThat(await(store.unfinished("t/1/"))).isEmpty();
        assertThat(await(store.unfinished("t/"))).containsExactly(new Unfinished("t/0/s.log", "17"));
        await(store.abort(new Unfinished("t/0/s.log", "17")));
        await(store.abort(new Unfinished("t/0/s.log", "17")));
        assertThat(root).isEmptyDirectory();
    }

    @Test
    void continuesAListingInsideADirectory() throws Exception {
        List<String> keys = new ArrayList<>();
        for (int i = 1000; i < 2100; i++) {
            keys.add("t/" + i / 300 + "/" + i);
            Files.createFile(
                    Files.createDirectories(root.resolve("t/" + i / 300)).resolve("" + i));
        }

        assertThat(await(store.list("t/", true, null)).next()).isNotNull();
        assertThat(listed("t/", true)).isEqualTo(keys);
    }

    @Test
    void processesThatShareTheDirectoryLoseNoUpdate() throws Exception {
        await(store.put("counter", bytes("0")));
        Process other = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Counter.class.getName(),
                        root.toString())
                .redirectErrorStream(true)
                .redirectOutput(files.resolve("out").toFile())
                .start();
        try {
            int own = 0;
            for (long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
                    other.isAlive() && end - System.nanoTime() > 0; ) {
                own += Counter.increment(store);
            }

            assertThat(other.exitValue())
                    .as(Files.readString(files.resolve("out")))
                    .isZero();
            assertThat(await(store.get("counter")).bytes()).isEqualTo(bytes("" + (own + INCREMENTS)));
        } finally {
            other.destroyForcibly();
        }
    }

    /** The other process. */
    static final class Counter {
        private Counter() {}

        public static void main(String[] args) {
            try (ObjectStore store = at(Path.of(args[0]), null)) {
                for (int done = 0; done < INCREMENTS; ) {
                    done += increment(store);
                }
            }
        }

        static int increment(ObjectStore store) {
            Content found = store.get("counter").join();
            byte[] next = Integer.toString(Integer.parseInt(new String(found.bytes(), UTF_8)) + 1)
                    .getBytes(UTF_8);
            return store.putIf("counter", next, found.version()).join() == null ? 0 : 1;
        }
    }
}
