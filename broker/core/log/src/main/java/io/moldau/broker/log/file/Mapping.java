package io.moldau.broker.log.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;

/** A whole file in memory, with big-endian fields. One thread at a time may use it, and none after it is closed. */
interface Mapping extends Closeable {

    /** The channel of the file, which the mapping owns. */
    FileChannel channel();

    int getInt(long position) throws IOException;

    long getLong(long position) throws IOException;

    void putInt(long position, int value);

    void putLong(long position, long value);
}
