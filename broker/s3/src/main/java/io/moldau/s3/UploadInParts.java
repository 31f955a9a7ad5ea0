package io.moldau.s3;

import io.moldau.broker.tier.bucket.ObjectStore.Unfinished;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/** One upload in parts, of which several are under way at a time. */
final class UploadInParts {
    /** Of one upload, with the one that runs it. */
    static final int THREADS = 4;

    private static final int MAX_PARTS = 10_000;

    private final S3Connection s3;
    private final String key;
    private final FileRange range;
    private final long partBytes;
    private final CompletedPart[] parts;
    private final AtomicInteger next = new AtomicInteger();
    private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();

    UploadInParts(S3Connection s3, String key, FileRange range) {
        this.s3 = s3;
        this.key = key;
        this.range = range;
        this.partBytes = Math.max(s3.settings().partBytes(), range.bytes() / MAX_PARTS + 1);
        this.parts = new CompletedPart[(int) ((range.bytes() + partBytes - 1) / partBytes)];
    }

    /** Blocks until the object exists. After a failure, {@code discard} gets the parts' upload. */
    void run(Executor helpers, Consumer<Unfinished> discard) throws IOException {
        ChecksumAlgorithm algorithm = s3.settings().md5() ? null : ChecksumAlgorithm.CRC32_C;
        String id = s3.send(
                        range.request(),
                        client -> client.createMultipartUpload(upload -> upload.bucket(s3.bucket())
                                .key(s3.absolute(key))
                                .checksumAlgorithm(algorithm)
                                .serverSideEncryption(s3.options().encryption())
                                .ssekmsKeyId(s3.options().kmsKeyId())
                                .storageClass(s3.options().storageClass())))
                .uploadId();
        try {
            sendAll(id, helpers);
            s3.send(
                    range.request(),
                    client -> client.completeMultipartUpload(upload -> upload.bucket(s3.bucket())
                            .key(s3.absolute(key))
                            .uploadId(id)
                            .multipartUpload(all -> all.parts(parts))));
        } catch (IOException | RuntimeException e) {
            discard.accept(new Unfinished(key, id));
            throw e;
        }
    }

    private void sendAll(String id, Executor helpers) throws IOException {
        List<CompletableFuture<Void>> others = new ArrayList<>();
        for (int i = 1; i < Math.min(THREADS, parts.length); i++) {
            others.add(CompletableFuture.runAsync(() -> sendParts(id), helpers));
        }
        sendParts(id);
        others.forEach(CompletableFuture::join);
        Exception first = failure.get();
        if (first != null) {
            throw new IOException(first.getMessage(), first);
        }
    }

    private void sendParts(String id) {
        try {
            for (int i = next.getAndIncrement();
                    i < parts.length && failure.get() == null;
                    i = next.getAndIncrement()) {
                parts[i] = send(id, i + 1, range.part(i * partBytes, partBytes));
            }
        } catch (IOException | RuntimeException e) {
            failure.compareAndSet(null, e);
        }
    }

    private CompletedPart send(String id, int number, FileRange part) throws IOException {
        Checksum sum = Checksum.of(part.open(), s3.settings().md5());
        var answer = s3.send(
                part.request(),
                client -> client.uploadPart(
                        upload -> upload.bucket(s3.bucket())
                                .key(s3.absolute(key))
                                .uploadId(id)
                                .partNumber(number)
                                .checksumCRC32C(sum.crc32c())
                                .contentMD5(sum.md5()),
                        S3Objects.body(part)));
        sum.requireConfirmed(answer.checksumCRC32C());
        part.request().progressed();
        return CompletedPart.builder()
                .partNumber(number)
                .eTag(answer.eTag())
                .checksumCRC32C(sum.crc32c())
                .build();
    }
}
