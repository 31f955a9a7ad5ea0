package io.moldau.broker.log.checkpoint;

import io.moldau.broker.log.disk.Disk;
import io.moldau.protocol.api.TopicPartition;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One offset per partition of a log directory, in memory and in a text file: recovery points, log start offsets, high
 * watermarks, or the ends of the clean parts. Loops set the offsets of their own partitions; background tasks write the
 * file when an offset has changed.
 */
public final class OffsetCheckpoint {
    public static final String RECOVERY_POINTS = "recovery-point-offset-checkpoint";
    public static final String LOG_START_OFFSETS = "log-start-offset-checkpoint";
    public static final String HIGH_WATERMARKS = "replication-offset-checkpoint";
    public static final String CLEANER_OFFSETS = "cleaner-offset-checkpoint";

    private static final Logger LOG = LoggerFactory.getLogger(OffsetCheckpoint.class);

    private final Disk disk;
    private final String path;
    private final Map<TopicPartition, Entry> offsets = new ConcurrentHashMap<>();

    /** Whether entries have come or gone since {@link #sorted} was made. */
    private final AtomicBoolean regrouped = new AtomicBoolean(true);

    /** The entries in the order of the file; owned by the caller that is writing. */
    private List<Entry> sorted = List.of();

    private final AtomicBoolean changed = new AtomicBoolean();

    /** Callers that wait for a write that begins after their call. Bounded by the threads that may block. */
    private final Queue<CompletableFuture<@Nullable Void>> waiting = new ConcurrentLinkedQueue<>();

    /** Whether one of the callers is writing. */
    private final AtomicBoolean writing = new AtomicBoolean();

    private static final class Entry {
        private final TopicPartition partition;
        private volatile long offset;

        Entry(TopicPartition partition, long offset) {
            this.partition = partition;
            this.offset = offset;
        }
    }

    private OffsetCheckpoint(Disk disk, String path) {
        this.disk = disk;
        this.path = path;
    }

    /** The checkpoint of a directory that cannot be read. */
    public static OffsetCheckpoint empty(Disk disk, String path) {
        return new OffsetCheckpoint(disk, path);
    }

    /** Reads a checkpoint. A damaged one is ignored, with a warning: without it, a restart checks more of the logs. */
    public static OffsetCheckpoint load(Disk disk, String path) throws IOException {
        var checkpoint = new OffsetCheckpoint(disk, path);
        try {
            checkpoint.offsets.putAll(parse(path, WholeFile.readText(disk, path)));
        } catch (FileNotFoundException firstStart) {
            LOG.debug("{} has no {} yet", disk.name(), path);
        } catch (MalformedFileException e) {
            LOG.warn("Ignoring a damaged checkpoint of {}: {}", disk.name(), e.getMessage());
        }
        return checkpoint;
    }

    private static Map<TopicPartition, Entry> parse(String path, String text) throws MalformedFileException {
        var offsets = new HashMap<TopicPartition, Entry>();
        String topic = "";
        for (String entry : CheckpointText.parse(path, text)) {
            String[] fields = CheckpointText.fields(path, entry, 3);
            long partition = CheckpointText.number(path, fields[1]);
            if (partition > Integer.MAX_VALUE) {
                throw new MalformedFileException(path, "a partition number is too large");
            }
            topic = topic.equals(fields[0]) ? topic : fields[0]; // neighbours share the name
            var key = new TopicPartition(topic, (int) partition);
            offsets.put(key, new Entry(key, CheckpointText.number(path, fields[2])));
        }
        return offsets;
    }

    /** The offset of a partition, or {@code missing}. Any thread. */
    public long get(TopicPartition partition, long missing) {
        Entry entry = offsets.get(partition);
        return entry == null ? missing : entry.offset;
    }

    /** A copy of the partitions that have an entry. */
    public Set<TopicPartition> partitions() {
        return new HashSet<>(offsets.keySet());
    }

    /** Sets the offset of a partition. Any thread. */
    public void set(TopicPartition partition, long offset) {
        Entry entry = offsets.get(partition);
        if (entry == null) {
            offsets.put(partition, new Entry(partition, offset));
            onRegrouped();
        } else if (entry.offset != offset) {
            entry.offset = offset;
            changed.set(true);
        }
    }

    private void onRegrouped() {
        regrouped.set(true);
        changed.set(true);
    }

    /** Removes the entry of a partition. Any thread. */
    public void remove(TopicPartition partition) {
        if (offsets.remove(partition) != null) {
            onRegrouped();
        }
    }

    /** Removes the entries of all other partitions. Any thread. */
    public void retain(Set<TopicPartition> partitions) {
        if (offsets.keySet().retainAll(partitions)) {
            onRegrouped();
        }
    }

    /**
     * Writes the file if an offset has changed: on return, it has every offset that was set before the call. Blocks;
     * any thread. Concurrent callers share a write, which one of them executes.
     */
    public void writeIfChanged() throws IOException {
        var written = new CompletableFuture<@Nullable Void>();
        waiting.add(written);
        while (!waiting.isEmpty() && writing.compareAndSet(false, true)) {
            try {
                writeForAll();
            } finally {
                writing.set(false);
            }
        }
        try {
            written.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw e;
        }
    }

    private void writeForAll() {
        var callers = new ArrayList<CompletableFuture<@Nullable Void>>();
        for (var caller = waiting.poll(); caller != null; caller = waiting.poll()) {
            callers.add(caller);
        }
        try {
            writeChanges();
            callers.forEach(caller -> caller.complete(null));
        } catch (IOException | RuntimeException e) {
            changed.set(true);
            callers.forEach(caller -> caller.completeExceptionally(e));
        }
    }

    private void writeChanges() throws IOException {
        if (!changed.getAndSet(false)) {
            return;
        }
        if (regrouped.getAndSet(false)) {
            sorted = new ArrayList<>(offsets.values());
            sorted.sort(Comparator.comparing(entry -> entry.partition));
        }
        StringBuilder text = CheckpointText.header(sorted.size());
        for (Entry entry : sorted) {
            text.append(entry.partition.topic()).append(' ').append(entry.partition.partition());
            text.append(' ').append(entry.offset).append('\n');
        }
        WholeFile.replaceText(disk, path, text.toString());
    }
}
