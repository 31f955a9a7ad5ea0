package io.moldau.broker.log.file;

import io.moldau.broker.log.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicInteger;

/** A {@link DiskFile} over a channel's positional calls. */
final class ChannelFile implements DiskFile {
    /** The open files and tables of this process that are not mapped. */
    static final AtomicInteger OPEN = new AtomicInteger();

    /** Other systems accept a transfer to the null device as well, but do not read the file for it. */
    private static final boolean TRANSFER_LOADS = "Linux".equals(System.getProperty("os.name"));

    private static final Path NULL_DEVICE = Path.of("/dev/null");

    private final String path;
    private final FileChannel channel;
    private final boolean isDurable;

    /** An interrupt closes the channel, too. */
    private boolean closed;

    ChannelFile(String path, FileChannel channel, boolean isDurable) {
        this.isDurable = isDurable;
        this.path = path;
        this.channel = channel;
        OPEN.incrementAndGet();
    }

    @Override
    public long size() throws IOException {
        return channel.size();
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
        int total = 0;
        while (into.hasRemaining()) {
            int count = channel.read(into, position + total);
            if (count < 0) {
                break;
            }
            total += count;
        }
        return total;
    }

    /** On Linux no byte is copied: {@code sendfile} waits for each page, and the null device drops it. */
    @Override
    public void load(long position, long bytes) throws IOException {
        if (!TRANSFER_LOADS) {
            DiskFile.super.load(position, bytes);
            return;
        }
        try (FileChannel sink = FileChannel.open(NULL_DEVICE, StandardOpenOption.WRITE)) {
            long done = 0;
            for (long count = 1; count > 0 && done < bytes; done += count) {
                count = channel.transferTo(position + done, bytes - done, sink);
            }
        } catch (IOException e) {
            if (!DiskErrors.lacksDescriptor(e)) {
                throw e;
            }
            DiskFile.super.load(position, bytes);
        }
    }

    @Override
    public void write(ByteBuffer from, long position) throws IOException {
        long at = position;
        try {
            while (from.hasRemaining()) {
                at += channel.write(from, at);
            }
        } catch (IOException e) {
            throw DiskErrors.translate(path, e);
        }
    }

    @Override
    public void force() throws IOException {
        try {
            if (isDurable) {
                channel.force(false);
            }
        } catch (IOException e) {
            throw DiskErrors.syncFailed(path, e);
        }
    }

    @Override
    public void truncate(long sizeBytes) throws IOException {
        try {
            channel.truncate(sizeBytes);
        } catch (IOException e) {
            throw DiskErrors.translate(path, e);
        }
    }

    @Override
    public FileChannel channel() {
        return channel;
    }

    @Override
    public void close() throws IOException {
        if (!closed) {
            closed = true;
            OPEN.decrementAndGet();
        }
        channel.close();
    }

    @Override
    public String toString() {
        return path;
    }
}
