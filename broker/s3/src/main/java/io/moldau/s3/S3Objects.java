package io.moldau.s3;

import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.bucket.ObjectStore.Content;
import io.moldau.broker.tier.bucket.ObjectStore.Entry;
import io.moldau.broker.tier.bucket.ObjectStore.Page;
import io.moldau.broker.tier.bucket.ObjectStore.Unfinished;
import io.moldau.broker.tier.store.Lane;
import io.moldau.broker.tier.store.StoreRequest;
import io.moldau.s3.S3Connection.Refusal;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsRequest;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Error;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * The methods of {@link ObjectStore} as requests of S3. They block, and are safe from any thread. An answer that is not
 * read to its end loses its connection when the request ends.
 */
final class S3Objects implements AutoCloseable {
    private static final int MAX_SMALL_BYTES = 64 << 20;
    private static final int MAX_DELETED_KEYS = 1000;

    private final S3Connection s3;
    private final ExecutorService partThreads = Executors.newCachedThreadPool(Lane.daemons("upload-part"));

    /** The same for each attempt, so that those that fail leave one object at most. */
    private final String probeKey = "probe-" + UUID.randomUUID();

    private @Nullable Probe probe;

    S3Objects(S3Connection s3) {
        this.s3 = s3;
    }

    @Nullable
    Content get(StoreRequest request, String key) throws IOException {
        var answer = open(request, key, null);
        if (answer == null) {
            return null;
        }
        byte[] bytes = answer.readNBytes(MAX_SMALL_BYTES + 1);
        if (bytes.length > MAX_SMALL_BYTES) {
            throw new IOException("it has more than " + MAX_SMALL_BYTES + " bytes");
        }
        answer.close();
        return new Content(bytes, version(answer.response().eTag()));
    }

    /** As {@link ObjectStore#putIf}; without a version, in any case. */
    @Nullable
    String put(StoreRequest request, String key, byte[] bytes, @Nullable String version) throws IOException {
        Probe fit = requireFit(request);
        if (version == null || version.equals(ObjectStore.ABSENT)) {
            return write(request, key, bytes, checksum(bytes), version);
        }
        // Only a deletion between the two requests goes unnoticed then.
        if (fit.revives() && get(request, key) == null) {
            return null;
        }
        return write(request, key, bytes, checksum(bytes), fit.condition(version));
    }

    void upload(String key, FileRange from, Consumer<Unfinished> discard) throws IOException {
        requireFit(from.request());
        if (from.bytes() > s3.settings().partBytes()) {
            new UploadInParts(s3, key, from).run(partThreads, discard);
        } else {
            write(
                    from.request(),
                    key,
                    body(from),
                    Checksum.of(from.open(), s3.settings().md5()),
                    null,
                    s3.options().storageClass());
        }
    }

    void download(String key, long position, FileRange into) throws IOException {
        String range = position + "-" + (position + into.bytes() - 1);
        var answer = open(into.request(), key, "bytes=" + range);
        if (answer == null) {
            throw new FileNotFoundException("there is no such object");
        }
        String sent = String.valueOf(answer.response().contentRange());
        if (!sent.startsWith("bytes " + position + "-")) {
            throw new IOException("the store does not send the range " + range);
        }
        if (!sent.startsWith("bytes " + range + "/")) {
            throw new EOFException("it has only " + sent);
        }
        into.fill(answer);
        answer.close();
    }

    Page list(StoreRequest request, String prefix, boolean deep, @Nullable String from) throws IOException {
        var answer = s3.send(
                request,
                client -> client.listObjectsV2(list -> list.bucket(s3.bucket())
                        .prefix(s3.absolute(prefix))
                        .delimiter(deep ? null : "/")
                        .continuationToken(from)));
        // The SDK takes any page of XML or HTML for an empty listing.
        if (answer.isTruncated() == null || (answer.isTruncated() && answer.nextContinuationToken() == null)) {
            throw new IOException("the answer is no listing of S3");
        }
        List<Entry> objects = new ArrayList<>();
        for (S3Object object : answer.contents()) {
            // Consoles make such objects to show empty folders.
            if (!object.key().endsWith("/")) {
                objects.add(new Entry(
                        s3.relative(object.key()),
                        object.size(),
                        object.lastModified().toEpochMilli()));
            }
        }
        List<String> directories = new ArrayList<>();
        for (CommonPrefix directory : answer.commonPrefixes()) {
            directories.add(s3.relative(directory.prefix()));
        }
        return new Page(objects, directories, answer.isTruncated() ? answer.nextContinuationToken() : null);
    }

    void delete(StoreRequest request, List<String> keys) throws IOException {
        for (int from = 0; from < keys.size(); from += MAX_DELETED_KEYS) {
            List<ObjectIdentifier> some = keys.subList(from, Math.min(keys.size(), from + MAX_DELETED_KEYS)).stream()
                    .map(key -> ObjectIdentifier.builder().key(s3.absolute(key)).build())
                    .toList();
            var answer = s3.send(
                    request,
                    client -> client.deleteObjects(delete -> delete.bucket(s3.bucket())
                            .delete(all -> all.objects(some).quiet(true))));
            for (S3Error error : answer.errors()) {
                if (!"NoSuchKey".equals(error.code())) {
                    throw new IOException(
                            "the store does not delete " + error.key() + ": " + error.code() + ": " + error.message());
                }
            }
            request.progressed();
        }
    }

    List<Unfinished> unfinished(StoreRequest request, String prefix) throws IOException {
        return unfinished(request, prefix, false);
    }

    private List<Unfinished> unfinished(StoreRequest request, String prefix, boolean isMinio) throws IOException {
        List<Unfinished> found = new ArrayList<>();
        var next =
                ListMultipartUploadsRequest.builder().bucket(s3.bucket()).prefix(isMinio ? null : s3.absolute(prefix));
        while (true) {
            var page = s3.send(request, client -> client.listMultipartUploads(next.build()));
            if (!isMinio
                    && page.sdkHttpResponse()
                            .firstMatchingHeader("Server")
                            .orElse("")
                            .startsWith("MinIO")) {
                // It takes a prefix for a whole key, but lists all uploads without one.
                return unfinished(request, prefix, true);
            }
            for (MultipartUpload upload : page.uploads()) {
                if (upload.key().startsWith(s3.absolute(prefix))) {
                    found.add(new Unfinished(s3.relative(upload.key()), upload.uploadId()));
                }
            }
            if (!Boolean.TRUE.equals(page.isTruncated())) {
                return found;
            }
            next.keyMarker(page.nextKeyMarker()).uploadIdMarker(page.nextUploadIdMarker());
        }
    }

    void abort(StoreRequest request, Unfinished upload) throws IOException {
        try {
            s3.send(
                    request,
                    client -> client.abortMultipartUpload(abort -> abort.bucket(s3.bucket())
                            .key(s3.absolute(upload.key()))
                            .uploadId(upload.id())));
        } catch (Refusal e) {
            if (!e.code.equals("NoSuchUpload")) {
                throw e;
            }
        }
    }

    @Override
    public void close() {
        partThreads.shutdown();
        s3.close();
    }

    Checksum checksum(byte[] bytes) throws IOException {
        return Checksum.of(new ByteArrayInputStream(bytes), s3.settings().md5());
    }

    static RequestBody body(FileRange range) {
        return RequestBody.fromContentProvider(range::open, range.bytes(), "application/octet-stream");
    }

    /** As {@link #put}, whether the store is fit or not. */
    @Nullable
    String write(StoreRequest request, String key, byte[] bytes, Checksum sum, @Nullable String version)
            throws IOException {
        return write(request, key, RequestBody.fromBytes(bytes), sum, version, null);
    }

    private @Nullable String write(
            StoreRequest request,
            String key,
            RequestBody body,
            Checksum sum,
            @Nullable String version,
            @Nullable String storageClass)
            throws IOException {
        boolean isNew = ObjectStore.ABSENT.equals(version);
        try {
            var answer = s3.send(
                    request,
                    client -> client.putObject(
                            put -> put.bucket(s3.bucket())
                                    .key(s3.absolute(key))
                                    .checksumCRC32C(sum.crc32c())
                                    .contentMD5(sum.md5())
                                    .serverSideEncryption(s3.options().encryption())
                                    .ssekmsKeyId(s3.options().kmsKeyId())
                                    .storageClass(storageClass)
                                    .ifNoneMatch(isNew ? "*" : null)
                                    .ifMatch(isNew ? null : version),
                            body));
            sum.requireConfirmed(answer.checksumCRC32C());
            s3.requireEncrypted(answer.serverSideEncryptionAsString());
            return version(answer.eTag());
        } catch (Refusal e) {
            if (version != null && (e.status == Refusal.CONDITION_FAILED || e.isNoSuchKey())) {
                return null;
            }
            throw e;
        }
    }

    private @Nullable ResponseInputStream<GetObjectResponse> open(
            StoreRequest request, String key, @Nullable String range) throws IOException {
        try {
            return s3.send(
                    request,
                    client -> client.getObject(
                            get -> get.bucket(s3.bucket()).key(s3.absolute(key)).range(range)));
        } catch (Refusal e) {
            if (e.isNoSuchKey()) {
                return null;
            }
            throw e.status == 416 ? new EOFException("it ends before " + range) : e;
        }
    }

    private synchronized Probe requireFit(StoreRequest request) throws IOException {
        if (probe == null) {
            probe = Probe.run(this, request, probeKey);
            request.progressed();
        }
        if (probe.defect() != null) {
            throw new IOException(probe.defect());
        }
        return probe;
    }

    private static String version(@Nullable String eTag) throws IOException {
        if (eTag == null || eTag.isEmpty()) {
            throw new IOException("the answer has no ETag");
        }
        return eTag;
    }
}
