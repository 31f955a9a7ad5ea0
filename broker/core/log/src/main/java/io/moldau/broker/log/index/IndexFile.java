package io.moldau.broker.log.index;

import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.Disk.Access;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.disk.Packer;
import io.moldau.broker.log.disk.Table;
import io.moldau.broker.log.disk.Unpacker;
import io.moldau.broker.log.disk.WritableTable;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A file of entries of one size, appended while its segment is active and read only afterwards. It is created with the
 * segment's first batch. An active file has its full capacity, as Kafka's have, but is mapped only from its first entry
 * on; a sealed one is opened when it is read. So an idle partition has no index open, and an empty one has no index
 * file.
 *
 * <p>Owned by the segment's owner; for one thread at a time.
 */
abstract class IndexFile {
    final long baseOffset;
    private final Disk disk;

    /** The path in two parts, because the files of a segment share the first. */
    private final String stem;

    private final String suffix;
    private final int entryBytes;
    private final long capacityBytes;
    private int entries;
    private boolean exists;
    private boolean sealed;
    private @Nullable Table open;

    /** The same object as {@link #open}, or null while the file is sealed or not mapped. */
    private @Nullable WritableTable writable;

    /** @param maxBytes the size of an active file, rounded down to whole entries */
    IndexFile(Disk disk, String stem, String suffix, long baseOffset, int entryBytes, long maxBytes) {
        this.disk = disk;
        this.stem = stem;
        this.suffix = suffix;
        this.baseOffset = baseOffset;
        this.entryBytes = entryBytes;
        this.capacityBytes = maxBytes / entryBytes * entryBytes;
    }

    private String path() {
        return stem + suffix;
    }

    /**
     * Takes over the file of an existing segment, sealed and unchecked. A missing file counts as empty.
     *
     * @param mayExist false if the caller knows that there is no file
     */
    public final void load(boolean mayExist) throws IOException {
        exists = mayExist && disk.exists(path());
        entries = exists ? (int) (disk.size(path()) / entryBytes) : 0;
        sealed = true;
    }

    public final boolean exists() {
        return exists;
    }

    /** Creates the file with its full capacity if there is none, without mapping it. */
    public final void create() throws IOException {
        if (!exists) {
            disk.openTable(path(), capacityBytes).close();
            exists = true;
        }
    }

    public final int entries() {
        return entries;
    }

    /** The bytes of the entries, or -1 without a file. An active file is longer. */
    public final long usedBytes() {
        return exists ? (long) entries * entryBytes : -1;
    }

    final int capacity() {
        return (int) (capacityBytes / entryBytes);
    }

    /** The value by which the entries are sorted. */
    abstract long key(int entry) throws IOException;

    /** The last entry whose key is at most {@code target}, or -1. */
    final int floor(long target) throws IOException {
        int low = -1;
        int high = entries - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (key(middle) <= target) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    final long getLong(int entry, int at) throws IOException {
        return table().getLong((long) entry * entryBytes + at);
    }

    final int getInt(int entry, int at) throws IOException {
        return table().getInt((long) entry * entryBytes + at);
    }

    /**
     * Reserves room for {@code count} more entries, or all that fit: a full disk throws here, whereas a write to the
     * mapping would crash the process.
     */
    public final void reserve(int count) throws IOException {
        if (writable == null) {
            if (sealed) {
                throw new IllegalStateException(path() + " is sealed");
            }
            // A table takes the whole length of its file for allocated, also the hole that create() has left.
            trim();
            writable = disk.openTable(path(), capacityBytes);
            exists = true;
            open = writable;
        }
        writable.reserve(Math.min(capacityBytes, (long) (entries + count) * entryBytes));
    }

    /** Sets a field of the next entry, which counts once it is {@link #added}. */
    final void putLong(int at, long value) {
        reserved().putLong((long) entries * entryBytes + at, value);
    }

    final void putInt(int at, int value) {
        reserved().putInt((long) entries * entryBytes + at, value);
    }

    final void added() {
        entries++;
    }

    final boolean isMapped() {
        return writable != null;
    }

    /** Appends an entry to a file that is not mapped, and does not map it. */
    final void write(ByteBuffer entry) throws IOException {
        close();
        try (DiskFile file = disk.open(path(), Access.WRITE)) {
            file.write(entry, (long) entries * entryBytes);
        }
        exists = true;
        entries++;
    }

    private WritableTable reserved() {
        if (writable == null) {
            throw new IllegalStateException("no room reserved in " + path());
        }
        return writable;
    }

    /** Removes the entries from {@code count} on. */
    final void keep(int count) {
        entries = Math.min(entries, count);
    }

    /** Removes every entry. */
    public final void clear() {
        keep(0);
    }

    /** Truncates the file to its entries; it is read only from here on. */
    public final void seal() throws IOException {
        sealed = true;
        trim();
    }

    /** Makes the index writable again: the segment has become the last one. */
    public final void unseal() throws IOException {
        close();
        sealed = false;
    }

    /** Truncates the file to its entries and closes it. */
    public final void trim() throws IOException {
        long sizeBytes = (long) entries * entryBytes;
        if (writable != null) {
            WritableTable table = writable;
            writable = null;
            open = null;
            table.closeAt(sizeBytes);
            return;
        }
        close();
        if (exists) {
            try (DiskFile file = disk.open(path(), Access.WRITE)) {
                file.truncate(sizeBytes);
            }
        }
    }

    /** Closes the file until it is read again, unless it is mapped for appends. */
    public final void closeIdle() throws IOException {
        if (writable == null) {
            close();
        }
    }

    /** Closes the file until it is used again. A mapped one is cut, as only then it is known which pages are allocated. */
    public final void closeUntilUsed() throws IOException {
        if (writable == null) {
            close();
        } else {
            trim();
        }
    }

    private Table table() throws IOException {
        Table table = open;
        if (table == null) {
            table = disk.openTable(path());
            open = table;
        }
        return table;
    }

    /** Closes the file as it is. */
    public final void close() throws IOException {
        Table table = open;
        open = null;
        writable = null;
        if (table != null) {
            table.close();
        }
    }

    public final void pack(Packer out) {
        out.put(entries);
        out.put(exists);
        out.put(sealed);
    }

    public final void unpack(Unpacker in) {
        entries = in.nextInt();
        exists = in.nextFlag();
        sealed = in.nextFlag();
    }
}
