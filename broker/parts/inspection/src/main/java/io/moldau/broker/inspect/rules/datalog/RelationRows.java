package io.moldau.broker.inspect.rules.datalog;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one relation, both as they were after the last evaluation and as they are in the current one. Each row
 * has a count: of its copies in an input relation, of its derivations in a derived one.
 */
final class RelationRows {
    /** The state before or after the changes of the current evaluation. */
    enum Version {
        OLD,
        NEW
    }

    /** A row that exists in at least one version, or that has changed since the last commit. */
    final class Entry {
        private final Tuple row;
        private long oldCount;
        private long newCount;
        private boolean isChanged;

        /** Where the entry is in its bucket of each index, so that its removal needs no search. */
        private int[] places = new int[indexes.size()];

        private Entry(Tuple row) {
            this.row = row;
        }

        Tuple row() {
            return row;
        }

        /** How often the relation has the row. */
        long weight(Version version) {
            long count = version == Version.OLD ? oldCount : newCount;
            return isSet ? Long.signum(count) : count;
        }

        long change() {
            return weight(Version.NEW) - weight(Version.OLD);
        }
    }

    /** Finds entries by their values in some columns. */
    private static final class Index {
        private final int number;
        private final int[] columns;
        private final Map<Tuple, List<Entry>> buckets = new HashMap<>();

        Index(int number, int[] columns) {
            this.number = number;
            this.columns = columns;
        }

        void add(Entry entry) {
            List<Entry> bucket = buckets.computeIfAbsent(entry.row.project(columns), key -> new ArrayList<>(2));
            entry.places[number] = bucket.size();
            bucket.add(entry);
        }

        void remove(Entry entry) {
            buckets.computeIfPresent(entry.row.project(columns), (key, bucket) -> {
                Entry last = bucket.remove(bucket.size() - 1);
                if (last != entry) {
                    last.places[number] = entry.places[number];
                    bucket.set(last.places[number], last);
                }
                return bucket.isEmpty() ? null : bucket;
            });
        }
    }

    /** What a row takes in an index if it has a bucket of its own, without the references of its key. */
    private static final int INDEX_ENTRY_BYTES = 128;

    private final List<String> columns;
    private final boolean isSet;
    private final Map<Tuple, Entry> entries = new HashMap<>();
    private final List<Index> indexes = new ArrayList<>();
    private final List<Entry> changed = new ArrayList<>();
    private @Nullable RelationRows previous;
    private long rowBytes;
    private long indexBytesPerRow;

    /** @param isSet whether a row is there once, whatever its count */
    RelationRows(List<String> columns, boolean isSet) {
        this.columns = columns;
        this.isSet = isSet;
    }

    List<String> columns() {
        return columns;
    }

    /** The table that follows this one, one commit behind. The first call must precede the first commit. */
    RelationRows previous() {
        if (previous == null) {
            previous = new RelationRows(columns, isSet);
        }
        return previous;
    }

    /** Changes the count of a row in the new version. */
    void add(Tuple row, long count) {
        Entry entry = entries.get(row);
        if (entry == null) {
            entry = new Entry(row);
            entries.put(row, entry);
            rowBytes += row.heapBytes();
            for (Index index : indexes) {
                index.add(entry);
            }
        }
        entry.newCount = Math.addExact(entry.newCount, count);
        if (!entry.isChanged) {
            entry.isChanged = true;
            changed.add(entry);
        }
    }

    /** Whether the new version has the row. */
    boolean contains(Tuple row) {
        Entry entry = entries.get(row);
        return entry != null && entry.newCount > 0;
    }

    /**
     * The entries that have the values of {@code key} in these columns. The first search by them builds their index.
     */
    Collection<Entry> find(int[] keyColumns, Tuple key) {
        return keyColumns.length == 0
                ? entries.values()
                : index(keyColumns).buckets.getOrDefault(key, List.of());
    }

    private Index index(int[] keyColumns) {
        Index existing = existingIndex(keyColumns);
        return existing != null ? existing : addIndex(keyColumns);
    }

    private @Nullable Index existingIndex(int[] keyColumns) {
        for (Index index : indexes) {
            if (Arrays.equals(index.columns, keyColumns)) {
                return index;
            }
        }
        return null;
    }

    private Index addIndex(int[] keyColumns) {
        indexBytesPerRow += indexEntryBytes(keyColumns);
        Index index = new Index(indexes.size(), keyColumns);
        indexes.add(index);
        for (Entry entry : entries.values()) {
            entry.places = Arrays.copyOf(entry.places, indexes.size());
            index.add(entry);
        }
        return index;
    }

    private static long indexEntryBytes(int[] keyColumns) {
        return INDEX_ENTRY_BYTES + (long) Integer.BYTES * keyColumns.length;
    }

    /** The estimated heap of the index that {@link #find} would build for these columns; 0 if it builds none. */
    long bytesToFind(int[] keyColumns) {
        return keyColumns.length == 0 || existingIndex(keyColumns) != null ? 0 : size() * indexEntryBytes(keyColumns);
    }

    /** The estimated heap that a further row would take, with its places in the indexes. */
    long bytesToAdd(Tuple row) {
        return row.heapBytes() + indexBytesPerRow;
    }

    /** The estimated heap of the rows, with those of the previous table. */
    long rowBytes() {
        return rowBytes + (previous == null ? 0 : previous.rowBytes());
    }

    /** The estimated heap of the indexes, with those of the previous table. */
    long indexBytes() {
        return size() * indexBytesPerRow + (previous == null ? 0 : previous.indexBytes());
    }

    /** The entries whose versions may differ. */
    List<Entry> changed() {
        return changed;
    }

    /** The number of entries. */
    int size() {
        return entries.size();
    }

    /** The distinct rows, in no order. Only directly after a commit. */
    List<Tuple> rows() {
        return List.copyOf(entries.keySet());
    }

    /** Ends an evaluation: the new version becomes the old one. */
    void commit() {
        if (previous != null) {
            previous.commit();
        }
        for (Entry entry : changed) {
            if (previous != null && entry.change() != 0) {
                previous.add(entry.row, entry.change());
            }
            entry.oldCount = entry.newCount;
            entry.isChanged = false;
            if (entry.newCount == 0) {
                entries.remove(entry.row);
                rowBytes -= entry.row.heapBytes();
                for (Index index : indexes) {
                    index.remove(entry);
                }
            }
        }
        changed.clear();
    }
}
