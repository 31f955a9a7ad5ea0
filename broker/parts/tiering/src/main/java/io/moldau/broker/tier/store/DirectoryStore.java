package io.moldau.broker.tier.store;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.store.KeyTree.Next;
import io.moldau.config.StoreConfig;
import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The store behind a {@code file://} address: an object is a file, which gets its name when it is complete and synced.
 * Processes that share the directory need a file system with locks and an atomic rename.
 */
public final class DirectoryStore implements ObjectStore {
    /** The file in a log directory by which a broker remembers that its bucket has been in use. */
    public static final String NOTE = ".moldau_bucket";

    private static final int PAGE_KEYS = 1000;
    private static final int BUFFER_BYTES = 128 << 10;

    /** One sync at the end of a large file would stall the volume, and could miss the deadline. */
    private static final int SYNC_BYTES = 32 << 20;

    /** The lock of a file belongs to the process, so its threads take turns first, whichever store they work for. */
    private static final List<Object> TURNS =
            Stream.generate(Object::new).limit(64).toList();

    private final String url;
    private final KeyTree tree;
    private final BucketRoot root;
    private final StoreLanes lanes;

    /**
     * A store that has not touched its directory yet.
     *
     * @param logDirectory gets the {@link #NOTE}; null for none
     */
    public DirectoryStore(StoreConfig config, @Nullable Path logDirectory) {
        Path directory = Path.of(config.path()).normalize();
        this.url = config.url();
        this.tree = new KeyTree(directory);
        this.root = new BucketRoot(directory, logDirectory == null ? null : logDirectory.resolve(NOTE));
        this.lanes = StoreLanes.of(config);
    }

    @Override
    public String name() {
        return url;
    }

    @Override
    public CompletableFuture<@Nullable Content> get(String key) {
        return lanes.small().<@Nullable Content>call("read " + key, request -> {
            root.require();
            Path path = tree.pathOf(key);
            Content content = read(path);
            if (content != null) {
                // The reader may act on it before its writer has made it durable.
                syncIfPresent(parent(path));
            }
            return content;
        });
    }

    @Override
    public CompletableFuture<Void> put(String key, byte[] bytes) {
        return lanes.small().run("write " + key, request -> write(request, key, null, file -> fill(file, bytes)));
    }

    @Override
    public CompletableFuture<@Nullable String> putIf(String key, byte[] bytes, String version) {
        return lanes.small()
                .<@Nullable String>call(
                        "write " + key,
                        request -> write(request, key, version, file -> fill(file, bytes)) ? versionOf(bytes) : null);
    }

    @Override
    public CompletableFuture<Void> upload(String key, DiskFile from, long position, long bytes) {
        return lanes.uploads()
                .run(
                        "upload " + key,
                        request -> write(request, key, null, to -> copy(request, from, position, bytes, to)));
    }

    @Override
    public CompletableFuture<Void> download(String key, long position, long bytes, DiskFile into, long intoPosition) {
        return lanes.downloads().run("download " + key, request -> {
            try (FileChannel file = FileChannel.open(tree.pathOf(key), READ)) {
                ByteBuffer buffer = bufferFor(bytes);
                for (long done = 0; done < bytes; done += buffer.limit()) {
                    readFully(file, next(buffer, bytes - done), position + done);
                    request.write(into, buffer.flip(), intoPosition + done);
                }
            } catch (NoSuchFileException e) {
                root.require();
                throw new FileNotFoundException("there is no such object");
            }
        });
    }

    @Override
    public CompletableFuture<Page> list(String prefix, boolean deep, @Nullable String from) {
        String after = Objects.requireNonNullElse(from, "");
        return lanes.small().call("list " + prefix, request -> {
            List<Entry> objects = new ArrayList<>();
            List<String> directories = new ArrayList<>();
            List<String> keys = new ArrayList<>();
            boolean full = walk(request, prefix, (key, file) -> {
                if (file.isDirectory() && deep) {
                    return key.compareTo(after) > 0 || after.startsWith(key) ? Next.ENTER : Next.PASS;
                }
                if (key.compareTo(after) <= 0 || !(file.isDirectory() ? hasObject(key) : isObject(key))) {
                    return Next.PASS;
                }
                if (file.isDirectory()) {
                    directories.add(key);
                } else {
                    objects.add(
                            new Entry(key, file.size(), file.lastModifiedTime().toMillis()));
                }
                keys.add(key);
                return keys.size() == PAGE_KEYS ? Next.STOP : Next.PASS;
            });
            return new Page(objects, directories, full ? keys.get(PAGE_KEYS - 1) : null);
        });
    }

    @Override
    public CompletableFuture<Void> delete(List<String> keys) {
        return lanes.small().run("delete " + keys.size() + " objects", request -> {
            root.requireForWrite();
            Set<Path> directories = new HashSet<>();
            for (String key : keys) {
                Path path = tree.pathOf(key);
                locked(key, () -> !Files.isDirectory(path) && Files.deleteIfExists(path));
                directories.add(parent(path));
                request.progressed();
            }
            for (Path directory : directories) {
                prune(directory);
                request.progressed();
            }
        });
    }

    @Override
    public CompletableFuture<List<Unfinished>> unfinished(String prefix) {
        return lanes.small().call("list the unfinished uploads of " + prefix, request -> {
            List<Unfinished> found = new ArrayList<>();
            walk(request, prefix.substring(0, prefix.lastIndexOf('/') + 1), (key, file) -> {
                int end = key.indexOf(KeyTree.UNFINISHED);
                if (file.isRegularFile() && end >= prefix.length() && key.startsWith(prefix)) {
                    found.add(new Unfinished(key.substring(0, end), key.substring(end + 1)));
                }
                return file.isDirectory() ? Next.ENTER : Next.PASS;
            });
            return found;
        });
    }

    @Override
    public CompletableFuture<Void> abort(Unfinished upload) {
        return lanes.small().run("abort an upload of " + upload.key(), request -> {
            root.require();
            Path draft = draftOf(tree.pathOf(upload.key()), upload.id());
            if (Files.deleteIfExists(draft)) {
                prune(parent(draft));
            }
        });
    }

    @Override
    public void close() {
        lanes.close();
    }

    private interface Filling {
        void fill(FileChannel file) throws IOException;
    }

    private interface Change {
        boolean make() throws IOException;
    }

    /** False if a version is expected, and the object has another. */
    private boolean write(StoreRequest request, String key, @Nullable String expected, Filling filling)
            throws IOException {
        Path path = tree.pathOf(key);
        root.requireForWrite();
        Path draft = draftOf(path, UUID.randomUUID().toString());
        boolean written = false;
        try {
            try (FileChannel file = create(request, draft)) {
                filling.fill(file);
            }
            written = locked(key, () -> {
                if (expected != null) {
                    Content found = read(path);
                    if (!expected.equals(found == null ? ABSENT : found.version())) {
                        return false;
                    }
                }
                request.requireOpen();
                Files.move(draft, path, StandardCopyOption.ATOMIC_MOVE);
                return true;
            });
        } finally {
            if (!written && Files.deleteIfExists(draft)) {
                prune(parent(path));
            }
        }
        syncIfPresent(parent(path));
        return written;
    }

    /** A deletion may remove the directory while it is still empty. */
    private FileChannel create(StoreRequest request, Path draft) throws IOException {
        while (true) {
            try {
                root.create(parent(draft));
                return FileChannel.open(draft, CREATE_NEW, READ, WRITE);
            } catch (NoSuchFileException e) {
                request.requireOpen();
                root.require();
            }
        }
    }

    private boolean locked(String key, Change change) throws IOException {
        int turn = Math.floorMod(key.hashCode(), TURNS.size());
        Path lock = tree.root().resolve(KeyTree.MARKER).resolve("lock-" + turn);
        synchronized (TURNS.get(turn)) {
            try (FileChannel file = FileChannel.open(lock, CREATE, WRITE)) {
                file.lock(); // until the file is closed
                return change.make();
            }
        }
    }

    private @Nullable Content read(Path path) throws IOException {
        try {
            byte[] bytes = Files.readAllBytes(path);
            return new Content(bytes, versionOf(bytes));
        } catch (NoSuchFileException e) {
            root.require();
            return null;
        }
    }

    private boolean walk(StoreRequest request, String prefix, KeyTree.Visitor visitor) throws IOException {
        root.require();
        boolean stopped = tree.walk(prefix, (key, file) -> {
            request.progressed();
            return visitor.visit(key, file);
        });
        root.require();
        return stopped;
    }

    private boolean hasObject(String directory) throws IOException {
        return tree.walk(
                directory, (key, file) -> file.isDirectory() ? Next.ENTER : isObject(key) ? Next.STOP : Next.PASS);
    }

    private static boolean isObject(String key) {
        return key.indexOf(KeyTree.UNFINISHED) < 0;
    }

    /** Removes the directories that a deletion has emptied, and makes it durable. */
    private void prune(Path directory) throws IOException {
        Path left = directory;
        try {
            for (; !left.equals(tree.root()); left = parent(left)) {
                if (Files.isDirectory(left)) {
                    Files.deleteIfExists(left);
                }
            }
        } catch (DirectoryNotEmptyException e) {
            // It has other objects.
        }
        syncIfPresent(left);
    }

    private void syncIfPresent(Path directory) throws IOException {
        try {
            BucketRoot.sync(directory);
        } catch (NoSuchFileException e) {
            root.require();
        }
    }

    private static void copy(StoreRequest request, DiskFile from, long position, long bytes, FileChannel to)
            throws IOException {
        ByteBuffer buffer = bufferFor(bytes);
        CRC32C sent = new CRC32C();
        for (long done = 0; done < bytes; done += buffer.limit()) {
            request.read(from, next(buffer, bytes - done), position + done);
            sent.update(buffer.flip());
            writeFully(to, buffer.flip());
            if ((done + buffer.limit()) % SYNC_BYTES == 0) {
                to.force(false);
            }
        }
        to.force(true);
        CRC32C stored = new CRC32C();
        for (long done = 0; done < bytes; done += buffer.limit()) {
            readFully(to, next(buffer, bytes - done), done);
            stored.update(buffer.flip());
            request.progressed();
        }
        if (stored.getValue() != sent.getValue()) {
            throw new IOException("the file does not read back as it was written");
        }
    }

    private static void fill(FileChannel file, byte[] bytes) throws IOException {
        writeFully(file, ByteBuffer.wrap(bytes));
        file.force(true);
    }

    private static void writeFully(FileChannel file, ByteBuffer from) throws IOException {
        while (from.hasRemaining()) {
            file.write(from);
        }
    }

    private static void readFully(FileChannel file, ByteBuffer into, long position) throws IOException {
        while (into.hasRemaining()) {
            if (file.read(into, position + into.position()) < 0) {
                throw new EOFException("it has only " + file.size() + " bytes");
            }
        }
    }

    private static ByteBuffer bufferFor(long bytes) {
        return ByteBuffer.allocate((int) Math.min(bytes, BUFFER_BYTES));
    }

    private static ByteBuffer next(ByteBuffer buffer, long bytesLeft) {
        return buffer.clear().limit((int) Math.min(bytesLeft, buffer.capacity()));
    }

    private static Path draftOf(Path path, String id) throws IOException {
        if (id.contains("/")) {
            throw new IOException(id + " is no id of an upload");
        }
        return path.resolveSibling(path.getFileName().toString() + KeyTree.UNFINISHED + id);
    }

    private static Path parent(Path path) {
        return Objects.requireNonNull(path.getParent());
    }

    /** As in S3, the content makes the version. */
    private static String versionOf(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes), 0, 16);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
