package io.moldau.broker.log.checkpoint;

import io.moldau.broker.log.disk.Disk;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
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

    /**
     * Joins a topic's name and id in the second line of an entry. No topic has such a name, so Kafka and earlier releases
     * ignore the line, and drop it with their next write.
     */
    private static final char ID_MARK = '@';

    private final Disk disk;
    private final String path;
    private final Map<String, Topic> topics = new ConcurrentHashMap<>();

    /** The topic ids of the logs that have {@link #claim claimed} their entries. */
    private final Map<TopicPartition, Uuid> owners = new ConcurrentHashMap<>();

    /** The ids that entries get with their next offsets: see {@link #claimNext}. */
    private final Map<TopicPartition, Uuid> nextOwners = new ConcurrentHashMap<>();

    /** Counts the entries that have come or gone, and the count that the file shows. */
    private final AtomicLong regroupings = new AtomicLong();

    private volatile long writtenRegroupings;

    private final AtomicBoolean changed = new AtomicBoolean();

    /** Callers that wait for a write that begins after their call. Bounded by the threads that may block. */
    private final Queue<CompletableFuture<@Nullable Void>> waiting = new ConcurrentLinkedQueue<>();

    /** Whether one of the callers is writing. */
    private final AtomicBoolean writing = new AtomicBoolean();

    /** The entries of one topic, with their lines: a write formats only the topics that have changed. */
    private static final class Topic {
        private final Map<Integer, Long> offsets = new ConcurrentHashMap<>(2);
        private final AtomicBoolean changed = new AtomicBoolean();

        // Owned by the caller that is writing.
        private String lines = "";
        private int lineCount;

        void format(String name, Map<TopicPartition, Uuid> owners) {
            if (changed.getAndSet(false)) {
                var sorted = new TreeMap<>(offsets);
                var text = new StringBuilder();
                sorted.forEach((partition, offset) -> text.append(name)
                        .append(' ')
                        .append(partition.intValue())
                        .append(' ')
                        .append(offset.longValue())
                        .append('\n'));
                lineCount = sorted.size();
                if (!owners.isEmpty()) {
                    sorted.forEach((partition, offset) -> {
                        Uuid id = owners.get(new TopicPartition(name, partition));
                        if (id != null && offset > 0) {
                            text.append(name + ID_MARK + id + ' ' + partition + ' ' + offset + '\n');
                            lineCount++;
                        }
                    });
                }
                lines = text.toString();
            }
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
            parse(path, WholeFile.readText(disk, path)).forEach(checkpoint::take);
        } catch (FileNotFoundException firstStart) {
            LOG.debug("{} has no {} yet", disk.name(), path);
        } catch (MalformedFileException e) {
            LOG.warn("Ignoring a damaged checkpoint of {}: {}", disk.name(), e.getMessage());
        }
        return checkpoint;
    }

    private void take(TopicPartition line, long offset) {
        int mark = line.topic().indexOf(ID_MARK);
        if (mark < 0) {
            put(line, offset);
            return;
        }
        try {
            owners.put(
                    new TopicPartition(line.topic().substring(0, mark), line.partition()),
                    Uuid.parse(line.topic().substring(mark + 1)));
        } catch (IllegalArgumentException e) {
            LOG.warn("Ignoring a damaged topic id in {} of {}: {}", path, disk.name(), e.getMessage());
        }
    }

    /**
     * Ties a partition's entry to the id of its topic, and removes one that was written for another id. Any thread, while
     * no other changes that entry.
     *
     * @param topicId null if it is unknown, which changes nothing
     */
    public void claim(TopicPartition partition, @Nullable Uuid topicId) {
        Uuid former = ownerOf(partition);
        if (topicId == null || topicId.equals(former)) {
            return;
        }
        if (former != null) {
            LOG.warn("Ignoring {} in {} of {}: the entry is for the topic id {}", partition, path, disk.name(), former);
            remove(partition);
        }
        owners.put(partition, topicId);
        rewrite(partition);
    }

    /** Like {@link #claim} for an entry without an id, but only from its next {@link #set} on. */
    public void claimNext(TopicPartition partition, Uuid topicId) {
        nextOwners.put(partition, topicId);
    }

    /** Takes a partition's entry from another checkpoint, with its present or next topic id. Threads as in {@link #claim}. */
    public void copy(TopicPartition partition, OffsetCheckpoint from) {
        nextOwners.remove(partition);
        Long offset = from.find(partition);
        if (offset == null) {
            remove(partition);
        } else {
            set(partition, offset);
        }
        claim(partition, from.ownerOf(partition));
        Uuid next = from.nextOwners.get(partition);
        if (next != null) {
            claimNext(partition, next);
        }
    }

    /** Unties an entry whose log gets another topic id, and returns whether it was tied. Threads as in {@link #claim}. */
    public boolean release(TopicPartition partition) {
        nextOwners.remove(partition);
        boolean wasTied = owners.remove(partition) != null;
        rewrite(partition);
        return wasTied;
    }

    private void rewrite(TopicPartition partition) {
        long offset = get(partition, 0);
        if (offset > 0) {
            put(partition, offset);
            onChange(false);
        }
    }

    /** The topic id to which a partition's entry is tied, or null. Any thread. */
    public @Nullable Uuid ownerOf(TopicPartition partition) {
        return owners.get(partition);
    }

    private static Map<TopicPartition, Long> parse(String path, String text) throws MalformedFileException {
        var offsets = new HashMap<TopicPartition, Long>();
        for (String entry : CheckpointText.parse(path, text)) {
            String[] fields = CheckpointText.fields(path, entry, 3);
            long partition = CheckpointText.number(path, fields[1]);
            if (partition > Integer.MAX_VALUE) {
                throw new MalformedFileException(path, "a partition number is too large");
            }
            offsets.put(new TopicPartition(fields[0], (int) partition), CheckpointText.number(path, fields[2]));
        }
        return offsets;
    }

    /** The offset of a partition, or {@code missing}. Any thread. */
    public long get(TopicPartition partition, long missing) {
        Long offset = find(partition);
        return offset == null ? missing : offset;
    }

    private @Nullable Long find(TopicPartition partition) {
        Topic topic = topics.get(partition.topic());
        return topic == null ? null : topic.offsets.get(partition.partition());
    }

    /** A copy of the partitions that have an entry. */
    public Set<TopicPartition> partitions() {
        Set<TopicPartition> all = new HashSet<>();
        topics.forEach(
                (name, topic) -> topic.offsets.keySet().forEach(number -> all.add(new TopicPartition(name, number))));
        return all;
    }

    /** Sets the offset of a partition. Any thread. */
    public void set(TopicPartition partition, long offset) {
        Long before = find(partition);
        if (before == null || before != offset) {
            put(partition, offset);
            onChange(before == null);
        }
        if (!nextOwners.isEmpty()) {
            claim(partition, nextOwners.remove(partition));
        }
    }

    private void put(TopicPartition partition, long offset) {
        topics.compute(partition.topic(), (name, known) -> {
            Topic topic = known == null ? new Topic() : known;
            topic.offsets.put(partition.partition(), offset);
            topic.changed.set(true);
            return topic;
        });
    }

    private void onChange(boolean isRegrouped) {
        if (isRegrouped) {
            regroupings.incrementAndGet();
        }
        changed.set(true);
    }

    /** Removes the entry of a partition. Any thread. */
    public void remove(TopicPartition partition) {
        if (find(partition) != null) {
            topics.computeIfPresent(partition.topic(), (name, topic) -> {
                topic.offsets.remove(partition.partition());
                topic.changed.set(true);
                return topic.offsets.isEmpty() ? null : topic;
            });
            onChange(true);
        }
        owners.remove(partition);
        nextOwners.remove(partition);
    }

    /** Removes the entries of all other partitions. Any thread. */
    public void retain(Set<TopicPartition> partitions) {
        partitions().stream().filter(each -> !partitions.contains(each)).forEach(this::remove);
    }

    /** Like {@link #writeIfChanged}, but only if the file may lack a partition, or have one too many. */
    public void writeIfRegrouped() throws IOException {
        if (regroupings.get() != writtenRegroupings) {
            writeIfChanged();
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
        long seen = regroupings.get();
        List<String> parts = new ArrayList<>(List.of(""));
        int count = 0;
        for (Map.Entry<String, Topic> each : new TreeMap<>(topics).entrySet()) {
            Topic topic = each.getValue();
            topic.format(each.getKey(), owners);
            parts.add(topic.lines);
            count += topic.lineCount;
        }
        parts.set(0, CheckpointText.header(count).toString());
        WholeFile.replaceText(disk, path, parts);
        writtenRegroupings = seen;
    }
}
