package io.moldau.sim.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.bucket.ObjectStore.Page;
import io.moldau.sim.bucket.BucketRequest.Kind;
import io.moldau.sim.disk.SimDisk;
import io.moldau.sim.runtime.Timeline;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullUnmarked
class SimObjectStoreTest {
    private static final byte[] SMALL = {1, 2, 3};

    private final Timeline timeline = new Timeline();
    private final SimObjectStore bucket = new SimObjectStore(timeline);
    private final ObjectStore store = bucket.in(timeline.process());
    private final SimDisk disk = new SimDisk("disk");

    private <T> T await(CompletableFuture<T> request) {
        timeline.advanceUntil(request::isDone, 10_000);
        return request.join();
    }

    private DiskFile file(String path, int bytes) throws IOException {
        byte[] content = new byte[bytes];
        new SplittableRandom(1).nextBytes(content);
        disk.put(path, content);
        return disk.open(path, Disk.Access.WRITE);
    }

    @Test
    void aFileComesBack() throws IOException {
        await(store.upload("a", file("from", 1_000), 0, 1_000));
        await(store.download("a", 0, 1_000, file("into", 0), 0));

        assertThat(disk.bytes("into")).isEqualTo(disk.bytes("from"));
        assertThat(bucket.unfinished()).isEmpty();
        assertThat(bucket.count(Kind.UPLOAD)).isOne();
    }

    @Test
    void aTruncationInTheMiddleOfAnUploadShows() throws IOException {
        DiskFile file = file("from", 1_000);
        bucket.slow(10);
        CompletableFuture<Void> upload = store.upload("a", file, 0, 1_000);
        timeline.advance(5);
        file.truncate(500);

        assertThatThrownBy(() -> await(upload)).hasCauseInstanceOf(EOFException.class);
        assertThat(bucket.keys()).isEmpty();
    }

    @Test
    void aDeadProcessLeavesItsWritesAndItsParts() throws IOException {
        bucket.slow(10);
        CompletableFuture<Void> upload = store.upload("a", file("from", 1_000), 0, 1_000);
        CompletableFuture<Void> put = store.put("b", SMALL);
        timeline.advance(1);
        timeline.process().kill();
        timeline.advance(100);

        assertThat(List.of(upload, put)).noneMatch(CompletableFuture::isDone);
        assertThat(bucket.keys()).containsExactly("b");
        assertThat(bucket.unfinished()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "DOWN, false, false",
        "FAILING, false, false",
        "THROTTLING, false, false",
        "LOST_ANSWER, true, true",
        "LATE_EFFECT, false, true"
    })
    void aFailedWriteMayTakeEffect(BucketFault fault, boolean atItsFailure, boolean later) {
        bucket.inject(fault);

        assertThatThrownBy(() -> await(store.put("a", SMALL))).hasCauseInstanceOf(IOException.class);
        assertThat(bucket.has("a")).isEqualTo(atItsFailure);
        timeline.advance(SimObjectStore.MAX_LATE_MS);
        assertThat(bucket.has("a")).isEqualTo(later);
    }

    @Test
    void aConditionalWriteNeedsTheVersionAndMayBeRefusedFalsely() {
        String first = await(store.putIf("a", SMALL, ObjectStore.ABSENT));
        assertThat(await(store.putIf("a", new byte[1], ObjectStore.ABSENT))).isNull();
        assertThat(bucket.bytes("a")).isEqualTo(SMALL);

        bucket.injectOnce(BucketFault.FALSE_REFUSAL, request -> true);
        assertThat(await(store.putIf("a", new byte[2], first))).isNull();
        assertThat(bucket.bytes("a")).hasSize(2);
    }

    @Test
    void smallAndEmptyPagesListEverythingOnce() {
        List.of("t/a", "t/b/1", "t/b/2", "t/c", "u").forEach(key -> bucket.put(key, SMALL));
        bucket.pages(1, true);
        List<String> names = new ArrayList<>();
        String next = null;
        do {
            Page page = await(store.list("t/", false, next));
            page.objects().forEach(entry -> names.add(entry.key()));
            names.addAll(page.directories());
            next = page.next();
        } while (next != null);

        assertThat(names).containsExactly("t/a", "t/b/", "t/c");
        assertThat(bucket.count(Kind.LIST)).isEqualTo(6);
    }
}
