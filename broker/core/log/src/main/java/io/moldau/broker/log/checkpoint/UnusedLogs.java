package io.moldau.broker.log.checkpoint;

import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.protocol.wire.Uuid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.StringTokenizer;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file that stands for the logs of a log directory that have no directory of their own. Each has a line: its state,
 * the version, the directory's name, the topic id, the time of creation, and a CRC-32C of these four. Only the state ever changes, in place,
 * so any thread may change its own lines. A start removes the void ones.
 *
 * <p>At every moment either this file or the checkpoint of the high watermarks says that a log has a directory, so
 * a lost log never passes for an unused one.
 */
public final class UnusedLogs {
    public static final String NAME = ".moldau_unused";

    /** In place of a position. */
    public static final long UNPLACED = -1;

    private static final Logger LOG = LoggerFactory.getLogger(UnusedLogs.class);
    private static final String VERSION = "1";
    private static final int MAX_BYTES = 60 << 20;
    private static final char UNUSED = '+';

    /** The log has a directory, which the checkpoint may not list yet. */
    private static final char USED = '!';

    private static final char VOID = '-';

    /** The line of a log, which begins at {@code position}. */
    public record Entry(String directory, Uuid topicId, long createdMs, boolean isUsed, long position) {}

    /** A write of the checkpoint of the high watermarks. */
    public interface CheckpointWrite {
        void run() throws IOException;
    }

    private final Disk disk;
    private final AtomicLong size = new AtomicLong();
    private final AtomicInteger validLines = new AtomicInteger();
    private final AtomicBoolean unforced = new AtomicBoolean();

    /** The positions of the lines that become void after the next write of the checkpoint. */
    private final Queue<Long> obsolete = new ConcurrentLinkedQueue<>();

    public UnusedLogs(Disk disk) {
        this.disk = disk;
    }

    /** The last valid line of each log. A log whose line is damaged counts as missing. Blocks. */
    public static Collection<Entry> read(Disk disk) throws IOException {
        Map<String, Entry> entries = new LinkedHashMap<>();
        if (!disk.exists(NAME)) {
            return entries.values();
        }
        Map<String, Uuid> topicIds = new HashMap<>();
        int damaged = 0;
        try {
            // A kill between two concurrent appends leaves zeros, and an editor may add a byte order mark.
            for (var lines = new StringTokenizer(WholeFile.readText(disk, NAME), "\r\n\0\uFEFF");
                    lines.hasMoreTokens(); ) {
                String line = lines.nextToken();
                String[] fields = line.split(" ", -1);
                if (fields.length != 6 || !line.substring(1).equals(content(fields[2], fields[3], fields[4]))) {
                    damaged++;
                } else if (line.charAt(0) == VOID) {
                    entries.remove(fields[2]);
                } else {
                    entries.put(
                            fields[2],
                            new Entry(
                                    fields[2],
                                    topicIds.computeIfAbsent(fields[3], Uuid::parse),
                                    Long.parseLong(fields[4]),
                                    line.charAt(0) != UNUSED,
                                    UNPLACED));
                }
            }
        } catch (MalformedFileException e) {
            LOG.warn("Ignoring the unused logs of {}: {}", disk.name(), e.getMessage());
        }
        if (damaged > 0) {
            LOG.warn("Ignoring {} damaged lines of {} in {}", damaged, NAME, disk.name());
        }
        return entries.values();
    }

    private static String content(String directory, String topicId, String createdMs) {
        String text = VERSION + " " + directory + " " + topicId + " " + createdMs;
        var checksum = new CRC32C();
        checksum.update(text.getBytes(StandardCharsets.UTF_8));
        return " " + text + " " + Long.toHexString(checksum.getValue());
    }

    private static String line(Entry log) {
        return UNUSED + content(log.directory(), log.topicId().toString(), Long.toString(log.createdMs())) + "\n";
    }

    /** Replaces the file durably, before any other method; returns the entries with their positions. Blocks. */
    public List<Entry> begin(List<Entry> entries) throws IOException {
        List<String> lines = entries.stream().map(UnusedLogs::line).toList();
        List<Entry> placed = place(entries, lines);
        if (lines.isEmpty()) {
            deleteIfVoid();
        } else {
            replace(lines);
        }
        return placed;
    }

    /** On a nearly full disk in place: the list only shrinks, and a line that a crash tears stands for no record. */
    private void replace(List<String> lines) throws IOException {
        if (disk.usableBytes() >= 2 * size.get()) {
            WholeFile.replaceText(disk, NAME, lines);
        } else {
            try (DiskFile file = disk.open(NAME, Disk.Access.WRITE)) {
                file.write(StandardCharsets.UTF_8.encode(String.join("", lines)), 0);
                file.truncate(size.get());
                file.force();
            }
        }
    }

    /** Lists new logs in one write, without forcing it; returns them with their positions, or none if the file is full. */
    public List<Entry> add(List<Entry> entries) throws IOException {
        if (size.get() > MAX_BYTES) {
            return List.of();
        }
        List<String> lines = entries.stream().map(UnusedLogs::line).toList();
        List<Entry> placed = place(entries, lines);
        write(String.join("", lines), List.of(placed.get(0).position()));
        return placed;
    }

    private List<Entry> place(List<Entry> entries, List<String> lines) {
        long position = size.getAndAdd(lines.stream().mapToLong(String::length).sum());
        validLines.addAndGet(lines.size());
        List<Entry> placed = new ArrayList<>(entries.size());
        for (Entry each : entries) {
            placed.add(new Entry(each.directory(), each.topicId(), each.createdMs(), false, position));
            position += lines.get(placed.size() - 1).length();
        }
        return placed;
    }

    /** Notes that a log has got its directory and its entry in the checkpoint. That survives a kill. */
    public void markUsed(long position) throws IOException {
        write(String.valueOf(USED), List.of(position));
        remove(position);
    }

    /** Makes a line void with the next {@link #writeWith}. */
    public void remove(long position) {
        obsolete.add(position);
    }

    /** Writes the checkpoint, then makes the lines void that it replaces, and forces the file. Blocks. */
    public void writeWith(CheckpointWrite checkpoint) throws IOException {
        List<Long> positions =
                Stream.generate(obsolete::poll).takeWhile(Objects::nonNull).toList();
        checkpoint.run();
        if (!positions.isEmpty()) {
            write(String.valueOf(VOID), positions);
            validLines.addAndGet(-positions.size());
        }
        if (unforced.getAndSet(false)) {
            try (DiskFile file = disk.open(NAME, Disk.Access.WRITE)) {
                file.force();
            }
            disk.syncDirectory("");
        }
    }

    private void write(String text, List<Long> positions) throws IOException {
        try (DiskFile file = disk.open(NAME, Disk.Access.WRITE)) {
            for (long position : positions) {
                file.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), position);
            }
        }
        unforced.set(true);
    }

    /** Deletes the file durably if it lists no log; only at a start or a stop. Blocks. */
    public void deleteIfVoid() throws IOException {
        if (validLines.get() == 0 && disk.exists(NAME)) {
            disk.delete(NAME);
            disk.syncDirectory("");
        }
    }
}
