package io.moldau.broker.log.segment;

import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.Disk.Access;
import io.moldau.broker.log.disk.Packer;
import io.moldau.broker.log.disk.Unpacker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The aborted transactions whose markers are in one segment, in the order of the markers. Kafka's {@code .txnindex}
 * file has an entry of 34 bytes for each: version int16, then producer id, first offset, last offset and last stable
 * offset as int64. A segment without aborted transactions has no such file. Owned by the segment's owner.
 */
public final class TransactionIndex {
    private static final short VERSION = 0;
    private static final int ENTRY_BYTES = Short.BYTES + 4 * Long.BYTES;

    /** Entries that are read at a time. */
    private static final int WINDOW_ENTRIES = 64;

    private static final ByteBuffer NO_WINDOW = ByteBuffer.allocate(0);

    private final Disk disk;
    private final LazyFile file;
    private final long baseOffset;
    private int entries;

    /** Whether no entry is missing; if some are, all are added again from the segment's batches. */
    private boolean complete = true;

    /** Whether the file has changed since the last flush handle was created. */
    private boolean unforced;

    private ByteBuffer window = NO_WINDOW;
    private int windowStart;

    private int rewrites;

    /** False if there is no file for certain. */
    private boolean mayExist;

    private TransactionIndex(Disk disk, String stem, String suffix, long baseOffset) {
        this.disk = disk;
        this.file = new LazyFile(disk, stem, suffix, () -> Access.WRITE);
        this.baseOffset = baseOffset;
    }

    /**
     * The index of a new segment, which has no files yet.
     *
     * @param stage follows the suffix in the name of the file; empty unless it belongs to a draft
     */
    static TransactionIndex fresh(Disk disk, String stem, long baseOffset, String stage) {
        return new TransactionIndex(disk, stem, SegmentFiles.TXN_INDEX.concat(stage), baseOffset);
    }

    /** The index of an existing segment, unchecked. A missing file counts as empty. */
    static TransactionIndex load(Disk disk, String stem, long baseOffset, boolean mayExist) throws IOException {
        var index = new TransactionIndex(disk, stem, SegmentFiles.TXN_INDEX, baseOffset);
        index.mayExist = mayExist && disk.exists(index.file.path());
        if (index.mayExist) {
            long size = disk.size(index.file.path());
            index.entries = (int) (size / ENTRY_BYTES);
            index.complete = size % ENTRY_BYTES == 0;
        }
        return index;
    }

    /** The entries of a whole file, or null if it is damaged. */
    public static @Nullable List<AbortedTransaction> parse(ByteBuffer file) {
        var all = new ArrayList<AbortedTransaction>();
        for (int at = 0; at < file.limit(); at += ENTRY_BYTES) {
            AbortedTransaction entry = entryAt(file, at);
            if (entry == null) {
                return null;
            }
            all.add(entry);
        }
        return all;
    }

    public int entries() {
        return entries;
    }

    /** The bytes of the entries, or {@link SegmentExtent#NO_FILE} without any. */
    long usedBytes() {
        return entries == 0 ? SegmentExtent.NO_FILE : (long) entries * ENTRY_BYTES;
    }

    /** How often the index has {@linkplain #startOver started over}. */
    int rewrites() {
        return rewrites;
    }

    /** Reads all entries, and marks the index as incomplete if one is wrong. */
    public void check() throws IOException {
        long before = baseOffset - 1;
        for (int i = 0; complete && i < entries; i++) {
            AbortedTransaction each = entry(i);
            complete = each != null && each.lastOffset() > before;
            before = each == null ? before : each.lastOffset();
        }
    }

    /** Marks the index as incomplete: the caller has to {@link #startOver start over}. */
    public void markIncomplete() {
        complete = false;
    }

    /** Whether no entry is known to be missing or wrong. */
    public boolean isComplete() {
        return complete;
    }

    /** Removes all entries. The caller then appends one for each aborted transaction again. */
    public void startOver() throws IOException {
        close();
        if (mayExist) {
            disk.delete(file.path());
            mayExist = false;
        }
        entries = 0;
        rewrites++;
        unforced = false;
        complete = true;
    }

    /** The content of an index file with these transactions. */
    public static byte[] format(List<AbortedTransaction> transactions) {
        ByteBuffer content = ByteBuffer.allocate(transactions.size() * ENTRY_BYTES);
        transactions.forEach(each -> content.putShort(VERSION)
                .putLong(each.producerId())
                .putLong(each.firstOffset())
                .putLong(each.lastOffset())
                .putLong(each.lastStableOffset()));
        return content.array();
    }

    /** Adds a transaction whose marker is after those of all others. */
    public void append(AbortedTransaction transaction) throws IOException {
        ByteBuffer entry = ByteBuffer.wrap(format(List.of(transaction)));
        mayExist = true;
        file.file().write(entry, (long) entries * ENTRY_BYTES);
        entries++;
        unforced = true;
    }

    /**
     * Adds the transactions that have records in a range of offsets to a list.
     *
     * @param fromOffset inclusive
     * @param toOffset exclusive
     * @return whether the indexes of later segments may have more of them
     * @throws CorruptSegmentException if an entry is wrong
     */
    public boolean collect(long fromOffset, long toOffset, List<AbortedTransaction> found) throws IOException {
        if (!complete) {
            throw new CorruptSegmentException(file.path(), 0, "aborted transactions are missing");
        }
        for (int i = firstEndingFrom(fromOffset); i < entries; i++) {
            AbortedTransaction each = entryOrThrow(i);
            if (each.firstOffset() < toOffset) {
                found.add(each);
            }
            if (each.lastStableOffset() >= toOffset) {
                return false;
            }
        }
        return true;
    }

    /** Whether the index has a valid entry for the marker at this offset. */
    public boolean has(long markerOffset) throws IOException {
        try {
            int index = firstEndingFrom(markerOffset);
            return index < entries && entryOrThrow(index).lastOffset() == markerOffset;
        } catch (CorruptSegmentException e) {
            return false;
        }
    }

    private int firstEndingFrom(long offset) throws IOException {
        int low = 0;
        int high = entries;
        // Most readers are beyond the last marker.
        if (entries > 0 && entryOrThrow(entries - 1).lastOffset() < offset) {
            return entries;
        }
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (entryOrThrow(middle).lastOffset() < offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /**
     * Removes the transactions whose markers are at {@code offset} or beyond. A damaged index becomes incomplete
     * instead.
     */
    void truncateTo(long offset) throws IOException {
        int kept;
        try {
            kept = firstEndingFrom(offset);
        } catch (CorruptSegmentException e) {
            markIncomplete();
            return;
        }
        if (kept < entries) {
            entries = kept;
            file.file().truncate((long) kept * ENTRY_BYTES);
            window.limit(0);
            unforced = true;
        }
    }

    private AbortedTransaction entryOrThrow(int index) throws IOException {
        AbortedTransaction entry = entry(index);
        if (entry == null) {
            throw new CorruptSegmentException(file.path(), (long) index * ENTRY_BYTES, "no aborted transaction");
        }
        return entry;
    }

    /** The entry, or null if it is damaged or missing. */
    public @Nullable AbortedTransaction entry(int index) throws IOException {
        if (index < windowStart || (index - windowStart + 1) * ENTRY_BYTES > window.limit()) {
            fill(index);
        }
        return entryAt(window, (index - windowStart) * ENTRY_BYTES);
    }

    private static @Nullable AbortedTransaction entryAt(ByteBuffer window, int at) {
        if (at + ENTRY_BYTES > window.limit() || window.getShort(at) != VERSION) {
            return null;
        }
        var entry = new AbortedTransaction(
                window.getLong(at + 2), window.getLong(at + 10), window.getLong(at + 18), window.getLong(at + 26));
        // A marker is after at least one record, so all zeros is not a valid entry.
        return entry.firstOffset() >= 0 && entry.firstOffset() < entry.lastOffset() ? entry : null;
    }

    private void fill(int index) throws IOException {
        if (window.capacity() == 0) {
            window = ByteBuffer.allocate(WINDOW_ENTRIES * ENTRY_BYTES);
        }
        window.clear();
        windowStart = index;
        file.file().read(window, (long) index * ENTRY_BYTES);
        window.flip();
    }

    /** A reference to the file for a flush, or null if the last flush handle covers all changes. */
    @Nullable
    SharedFile retainUnforced() throws IOException {
        if (!unforced) {
            return null;
        }
        unforced = false;
        return file.retain();
    }

    /** Forces the entries to the disk. Blocks. */
    public void force() throws IOException {
        if (unforced) {
            unforced = false;
            file.file().force();
        }
    }

    /** Closes the file, and frees the memory for its entries, until it is read again. */
    void closeIdle() {
        file.releaseIfIdle();
        window = NO_WINDOW;
    }

    void close() {
        file.release();
        window = NO_WINDOW;
    }

    void pack(Packer out) {
        out.put(entries);
        out.put(complete);
        out.put(unforced);
        out.put(mayExist);
    }

    void unpack(Unpacker in) {
        entries = in.nextInt();
        complete = in.nextFlag();
        unforced = in.nextFlag();
        mayExist = in.nextFlag();
    }
}
