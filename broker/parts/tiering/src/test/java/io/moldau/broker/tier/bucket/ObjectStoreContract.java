package io.moldau.broker.tier.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.file.FileDisk;
import io.moldau.broker.tier.bucket.ObjectStore.Content;
import io.moldau.broker.tier.bucket.ObjectStore.Entry;
import io.moldau.broker.tier.bucket.ObjectStore.Page;
import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What every {@link ObjectStore} does. */
@NullUnmarked
public abstract class ObjectStoreContract {
    @TempDir
    protected Path files;

    protected ObjectStore store;

    /** A store without objects. */
    protected abstract ObjectStore open() throws Exception;

    /** The result; a failure is the cause of what this throws. */
    protected <T> T await(CompletableFuture<T> future) throws Exception {
        return future.get(60, TimeUnit.SECONDS);
    }

    @BeforeEach
    protected void openStore() throws Exception {
        store = open();
    }

    @AfterEach
    protected void closeStore() {
        store.close();
    }

    @Test
    protected void readsWhatWasWrittenLast() throws Exception {
        assertThat(await(store.get("a/b"))).isNull();
        await(store.put("a/b", bytes("one")));
        await(store.put("a/b", bytes("two")));
        await(store.put("a/empty", new byte[0]));

        assertThat(await(store.get("a/b")).bytes()).isEqualTo(bytes("two"));
        assertThat(await(store.get("a/empty")).bytes()).isEmpty();
    }

    @Test
    protected void writesOnlyOverTheExpectedVersion() throws Exception {
        String first = await(store.putIf("m", bytes("1"), ObjectStore.ABSENT));
        assertThat(await(store.get("m")).version()).isEqualTo(first);
        assertThat(await(store.putIf("m", bytes("x"), ObjectStore.ABSENT))).isNull();
        String second = await(store.putIf("m", bytes("2"), first));
        assertThat(await(store.putIf("m", bytes("y"), first))).isNull();

        Content found = await(store.get("m"));
        assertThat(found.bytes()).isEqualTo(bytes("2"));
        assertThat(found.version()).isEqualTo(second);
    }

    @Test
    protected void aFormerWriterDoesNotBringBackADeletedObject() throws Exception {
        String version = await(store.putIf("t/m", bytes("1"), ObjectStore.ABSENT));
        await(store.delete(List.of("t/m")));

        assertThat(await(store.putIf("t/m", bytes("2"), version))).isNull();
        assertThat(listed("", false)).isEmpty();
    }

    @Test
    protected void oneOfManyWritersWins() throws Exception {
        String version = await(store.putIf("m", bytes("start"), ObjectStore.ABSENT));
        List<CompletableFuture<String>> writes = IntStream.range(0, 12)
                .mapToObj(i -> store.putIf("m", bytes("writer " + i), version))
                .toList();
        List<String> versions = new ArrayList<>();
        for (CompletableFuture<String> write : writes) {
            versions.add(await(write));
        }

        assertThat(versions)
                .filteredOn(Objects::nonNull)
                .containsExactly(await(store.get("m")).version());
    }

    @Test
    protected void transfersRangesOfFiles() throws Exception {
        byte[] data = random(11 << 20);
        try (DiskFile from = file("from", data);
                DiskFile into = file("into", new byte[0])) {
            await(store.upload("t/large", from, 3, data.length - 10));
            await(store.upload("t/small", from, 1, 1));
            await(store.download("t/large", 2, data.length - 12, into, 5));
            await(store.download("t/small", 0, 1, into, 1));

            ByteBuffer got = ByteBuffer.allocate(data.length);
            assertThat(into.read(got, 0)).isEqualTo(data.length - 7);
            assertThat(Arrays.mismatch(got.array(), 5, data.length - 7, data, 5, data.length - 7))
                    .isEqualTo(-1);
            assertThat(got.get(1)).isEqualTo(data[1]);
        }
        assertThat(await(store.list("t/", true, null)).objects())
                .extracting(Entry::sizeInBytes)
                .containsExactly(data.length - 10L, 1L);
        assertThat(await(store.unfinished(""))).isEmpty();
    }

    @Test
    protected void tellsAMissingObjectFromAShortOne() throws Exception {
        await(store.put("short", new byte[10]));
        try (DiskFile into = file("into", new byte[0])) {
            assertThatThrownBy(() -> await(store.download("none", 0, 1, into, 0)))
                    .hasCauseInstanceOf(FileNotFoundException.class);
            assertThatThrownBy(() -> await(store.download("short", 5, 6, into, 0)))
                    .hasCauseInstanceOf(EOFException.class);
            assertThatThrownBy(() -> await(store.download("short", 10, 1, into, 0)))
                    .hasCauseInstanceOf(EOFException.class);
        }
    }

    @Test
    protected void anUploadBeyondTheEndOfItsFileLeavesNoObject() throws Exception {
        try (DiskFile from = file("from", new byte[10])) {
            assertThatThrownBy(() -> await(store.upload("t/s", from, 5, 6))).hasCauseInstanceOf(IOException.class);
        }
        assertThat(listed("", true)).isEmpty();
    }

    @Test
    protected void listsInTheOrderOfTheKeys() throws Exception {
        List<String> keys = List.of("t/a-1/0/x", "t/a.b", "t/a/0/x", "t/a/1/x", "t/a0", "u");
        for (String key : keys) {
            await(store.put(key, bytes(key)));
        }

        assertThat(listed("", true)).isEqualTo(keys);
        assertThat(listed("t/a/", true)).containsExactly("t/a/0/x", "t/a/1/x");
        assertThat(listed("t/", false)).containsExactlyInAnyOrder("t/a-1/", "t/a.b", "t/a/", "t/a0");
        assertThat(listed("none/", false)).isEmpty();
    }

    @Test
    protected void aDirectoryGoesWithItsLastObject() throws Exception {
        await(store.put("t/a/0/x", bytes("x")));
        await(store.put("t/b/0/x", bytes("x")));
        await(store.delete(List.of("t/a/0/x", "t/never")));
        await(store.delete(List.of()));

        assertThat(listed("t/", false)).containsExactly("t/b/");
    }

    /** The objects and directories of all pages. */
    protected List<String> listed(String prefix, boolean deep) throws Exception {
        List<String> keys = new ArrayList<>();
        String next = null;
        do {
            Page page = await(store.list(prefix, deep, next));
            page.objects().forEach(object -> keys.add(object.key()));
            keys.addAll(page.directories());
            next = page.next();
        } while (next != null);
        return keys;
    }

    protected DiskFile file(String name, byte[] content) throws IOException {
        Files.write(files.resolve(name), content);
        return FileDisk.scratch(files).open(name, Disk.Access.WRITE);
    }

    protected static byte[] random(int size) {
        byte[] data = new byte[size];
        new Random(size).nextBytes(data);
        return data;
    }

    protected static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
