package io.moldau.broker.log.file;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;

/**
 * Maps a file with the JDK alone, for a JVM in which Chronicle cannot run. Java 22 and later can unmap it when it is closed;
 * otherwise the collector does.
 */
final class BufferMapping implements Mapping {

    private static final int FIRST_JAVA_WITH_ARENAS = 22;

    private final FileChannel channel;
    private final ByteBuffer bytes;
    private final AutoCloseable arena;

    /**
     * Takes the channel over, also if it fails.
     *
     * @param isSurelyClosed false leaves the mapping to the collector, which frees it without a call of {@link #close}
     */
    BufferMapping(FileChannel channel, long capacityBytes, boolean isSurelyClosed) throws IOException {
        this.channel = channel;
        try {
            if (!isSurelyClosed || Runtime.version().feature() < FIRST_JAVA_WITH_ARENAS) {
                this.arena = () -> {};
                this.bytes = channel.map(MapMode.READ_WRITE, 0, capacityBytes);
            } else {
                // By reflection, as this class is compiled for Java 17.
                Class<?> arenas = Class.forName("java.lang.foreign.Arena");
                this.arena = (AutoCloseable) arenas.getMethod("ofShared").invoke(null);
                Object segment = FileChannel.class
                        .getMethod("map", MapMode.class, long.class, long.class, arenas)
                        .invoke(channel, MapMode.READ_WRITE, 0L, capacityBytes, arena);
                this.bytes = (ByteBuffer) Class.forName("java.lang.foreign.MemorySegment")
                        .getMethod("asByteBuffer")
                        .invoke(segment);
            }
        } catch (IOException | ReflectiveOperationException e) {
            channel.close();
            Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
            throw cause instanceof IOException failure ? failure : new IOException("cannot map a file", cause);
        }
    }

    @Override
    public FileChannel channel() {
        return channel;
    }

    @Override
    public int getInt(long position) {
        return bytes.getInt(Math.toIntExact(position));
    }

    @Override
    public long getLong(long position) {
        return bytes.getLong(Math.toIntExact(position));
    }

    @Override
    public void putInt(long position, int value) {
        bytes.putInt(Math.toIntExact(position), value);
    }

    @Override
    public void putLong(long position, long value) {
        bytes.putLong(Math.toIntExact(position), value);
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            arena.close();
        } catch (Exception e) {
            throw new IOException("cannot unmap a file", e);
        }
    }
}
