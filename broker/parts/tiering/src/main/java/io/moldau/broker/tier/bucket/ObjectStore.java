package io.moldau.broker.tier.bucket;

import io.moldau.broker.log.disk.DiskFile;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Objects by key, as in S3. Keys are relative to the store's address and use {@code /}. Safe from any thread, and no
 * method blocks.
 *
 * <p>Every future completes, on any thread: a request that makes no progress fails after a deadline. It fails with an
 * {@link IOException}. A write that has failed may still take effect, also later. Reads and listings show every write
 * that has succeeded. A file that a method takes stays the caller's, who keeps it open until the future completes; the
 * store does not touch it afterwards.
 */
public interface ObjectStore extends AutoCloseable {
    /** The version that a write expects of an object that must not exist. */
    String ABSENT = "";

    /** The content of a small object, and the version that a conditional write names. */
    @SuppressWarnings("ArrayRecordComponent") // the receiver owns the bytes
    record Content(byte[] bytes, String version) {}

    /**
     * An object in a listing.
     *
     * @param modifiedMs on the store's clock
     */
    record Entry(String key, long sizeInBytes, long modifiedMs) {}

    /**
     * A part of a listing, in the order of the keys; it may be empty although more follows.
     *
     * @param directories prefixes that end with a slash
     * @param next continues the listing; null at its end
     */
    record Page(
            List<Entry> objects,
            List<String> directories,
            @Nullable String next) {}

    /** An upload that has begun and not ended. Its parts take space, and no listing of objects shows them. */
    record Unfinished(String key, String id) {}

    /** The address, without credentials, for messages. */
    String name();

    /** Reads an object into memory; null if there is none. Never waits behind transfers of files. */
    CompletableFuture<@Nullable Content> get(String key);

    /** Creates or replaces a small object. Never waits behind transfers of files. */
    CompletableFuture<Void> put(String key, byte[] bytes);

    /**
     * Writes a small object if it has the expected version. Never waits behind transfers of files.
     *
     * @param version from {@link #get} or from this method, or {@link #ABSENT}
     * @return the new version; null if the object has another one, which a repetition of this very write may have made
     */
    CompletableFuture<@Nullable String> putIf(String key, byte[] bytes, String version);

    /**
     * Creates an object from a range of a file, of at least one byte. Succeeds only if the store has confirmed a
     * checksum of all these bytes.
     */
    CompletableFuture<Void> upload(String key, DiskFile from, long position, long bytes);

    /**
     * Copies a range of an object, of at least one byte, into a file. Never waits behind uploads. Fails with a {@link
     * FileNotFoundException} if there is no such object, and with an {@link EOFException} if it is too short.
     */
    CompletableFuture<Void> download(String key, long position, long bytes, DiskFile into, long intoPosition);

    /**
     * Lists the keys that begin with a prefix.
     *
     * @param prefix empty, or ends with a slash
     * @param deep false to get the keys that have a further slash as directories
     * @param from {@link Page#next()}, or null for the first page
     */
    CompletableFuture<Page> list(String prefix, boolean deep, @Nullable String from);

    /** Deletes any number of objects, as far as they exist, in no particular order. */
    CompletableFuture<Void> delete(List<String> keys);

    /** The unfinished uploads whose keys begin with a prefix. */
    CompletableFuture<List<Unfinished>> unfinished(String prefix);

    /** Discards an unfinished upload, if it still exists. */
    CompletableFuture<Void> abort(Unfinished upload);

    /** Fails the requests in flight, and ends the store's threads. */
    @Override
    void close();
}
