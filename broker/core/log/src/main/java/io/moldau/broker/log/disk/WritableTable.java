package io.moldau.broker.log.disk;

import java.io.IOException;

/**
 * A table that is open for writing, usually mapped. A store into a mapped page kills the process if the volume has no
 * room for that page. So the caller reserves room first, which throws an exception if the volume is full.
 */
public interface WritableTable extends Table {

    /** Allocates every byte below {@code endPosition} on disk, unless that was done before. */
    void reserve(long endPosition) throws IOException;

    /** Stores a field below the position last {@link #reserve reserved}. */
    void putInt(long position, int value);

    /** Stores a field below the position last {@link #reserve reserved}. */
    void putLong(long position, long value);

    /** Unmaps and closes the table, and sets the file's size. */
    void closeAt(long sizeBytes) throws IOException;
}
