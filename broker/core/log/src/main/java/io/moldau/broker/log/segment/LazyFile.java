package io.moldau.broker.log.segment;

import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.Disk.Access;
import io.moldau.broker.log.disk.DiskFile;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A file of a segment, open only while it is used: a broker has more segments than it may have descriptors. Owned by
 * the segment; readers and flushes keep it open by references of their own.
 */
final class LazyFile {
    private final Disk disk;
    private final String stem;
    private final String suffix;
    private final Supplier<Access> access;
    private @Nullable SharedFile open;

    /** @param access how to open the file, evaluated each time */
    LazyFile(Disk disk, String stem, String suffix, Supplier<Access> access) {
        this.disk = disk;
        this.stem = stem;
        this.suffix = suffix;
        this.access = access;
    }

    String path() {
        return stem + suffix;
    }

    /** The open file, valid until the next {@link #release}. */
    DiskFile file() throws IOException {
        return shared().file();
    }

    /** A new reference to the open file, which the caller releases. */
    SharedFile retain() throws IOException {
        return shared().retain();
    }

    /** The shared file, valid until the next {@link #release}. */
    SharedFile shared() throws IOException {
        SharedFile shared = open;
        if (shared == null) {
            shared = new SharedFile(disk.open(path(), access.get()));
            open = shared;
        }
        return shared;
    }

    /** Releases the segment's own reference. */
    void release() {
        SharedFile shared = open;
        open = null;
        if (shared != null) {
            shared.release();
        }
    }

    /** Releases the segment's reference if there is no other. */
    void releaseIfIdle() {
        SharedFile shared = open;
        if (shared != null && shared.references() == 1) {
            release();
        }
    }
}
