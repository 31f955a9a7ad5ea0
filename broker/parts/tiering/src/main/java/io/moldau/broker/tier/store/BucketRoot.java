package io.moldau.broker.tier.store;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a new bucket from the empty directory that a volume leaves behind when it is not mounted. The first write marks
 * the bucket, and a broker that has seen the mark insists on it. Safe from any thread.
 */
final class BucketRoot {
    private static final Logger LOG = LoggerFactory.getLogger(BucketRoot.class);

    private final Path root;
    private final Path marker;
    private final @Nullable Path note;
    private volatile boolean seen;

    /** With a {@code note}, a file on another volume, that lasts over restarts. */
    BucketRoot(Path root, @Nullable Path note) {
        this.root = root;
        this.marker = root.resolve(KeyTree.MARKER);
        this.note = note;
    }

    /** Throws unless the directory is the bucket, or may become it. */
    void require() throws IOException {
        // Read first: another thread may mark the bucket meanwhile.
        boolean expected = seen || isNoted();
        if (Files.isDirectory(marker)) {
            if (!seen) {
                remember();
            }
        } else if (!Files.isDirectory(root)) {
            throw new IOException(root + " is no directory: create it, or mount its volume");
        } else if (expected) {
            throw new IOException(marker + " is gone: mount the volume of the bucket, or create that directory if the"
                    + " bucket was emptied on purpose");
        }
    }

    /** As {@link #require}, and marks a new bucket. */
    void requireForWrite() throws IOException {
        require();
        if (!seen) {
            create(marker);
            remember();
        }
    }

    /** Creates a directory below the root with its parents, durably. Never creates the root. */
    void create(Path directory) throws IOException {
        Path parent = root;
        for (int i = root.getNameCount(); i < directory.getNameCount(); i++) {
            Path next = parent.resolve(directory.getName(i));
            if (!Files.isDirectory(next)) {
                try {
                    Files.createDirectory(next);
                } catch (FileAlreadyExistsException e) {
                    // Another writer was faster.
                }
            }
            // Also if it exists: its creator may not have come to this.
            sync(parent);
            parent = next;
        }
    }

    static void sync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** A log directory that has failed must not take the bucket from the others. */
    private boolean isNoted() {
        try {
            return note != null && Arrays.equals(Files.readAllBytes(note), noteText());
        } catch (IOException e) {
            return false;
        }
    }

    private synchronized void remember() {
        if (!seen && note != null && !isNoted()) {
            try {
                Files.write(note, noteText());
                sync(note);
                sync(note.resolveSibling("."));
            } catch (IOException e) {
                LOG.warn("cannot note in {} that the bucket is in use: {}", note, e.toString());
            }
        }
        seen = true;
    }

    private byte[] noteText() {
        return ("0\n" + root + "\n").getBytes(StandardCharsets.UTF_8);
    }
}
