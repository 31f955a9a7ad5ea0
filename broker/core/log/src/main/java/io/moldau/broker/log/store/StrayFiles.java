package io.moldau.broker.log.store;

import io.moldau.broker.log.checkpoint.MoveMarker;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.directory.PartitionDirectory;
import io.moldau.broker.log.disk.Disk;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds what looks like a log or a segment at the top of a log directory, and belongs to no log of the store. It runs
 * every few seconds, so it repeats only the work whose inputs have changed. Owned by the store's loop.
 */
public final class StrayFiles {
    /** A file or directory, by its name in a log directory. */
    public record StrayFile(String logDir, String name) {}

    /** Other names are not a broker's business, or are marked for a deletion that is under way. */
    private static final Pattern NEVER_IN_USE = Pattern.compile(".*-(stray|future)|\\d{20}\\..*");

    /** Changes within this time may leave a directory with the same time of modification. */
    private static final long TIMESTAMP_RESOLUTION_MS = 1_000;

    private record Listing(long modifiedMs, long listedMs, List<String> names) {}

    private final LogStore store;
    private final Background background;
    private final Loop loop;
    private final Clock clock;

    // The last result and its inputs.
    private List<StrayFile> strays = List.of();
    private Map<LogDir, Listing> listings = Map.of();
    private long storeVersion;

    public StrayFiles(LogStore store, Background background, Loop loop, Clock clock) {
        this.store = store;
        this.background = background;
        this.loop = loop;
        this.clock = clock;
    }

    /** Lists the online directories in the background. A log that is deleted meanwhile may appear in the result. */
    public CompletableFuture<List<StrayFile>> find() {
        List<LogDir> online =
                store.directories().stream().filter(LogDir::isOnline).toList();
        Map<LogDir, Listing> before = listings;
        CompletableFuture<List<StrayFile>> found = new CompletableFuture<>();
        background.run(() -> list(online, before), loop, (listed, error) -> {
            if (listed == null) {
                found.completeExceptionally(error);
            } else {
                found.complete(straysIn(listed));
            }
        });
        return found;
    }

    private List<StrayFile> straysIn(Map<LogDir, Listing> listed) {
        if (storeVersion != store.version() || !namesIn(listed).equals(namesIn(listings))) {
            strays = listed.entrySet().stream()
                    .flatMap(dir -> straysIn(dir.getKey(), dir.getValue()))
                    .toList();
        }
        storeVersion = store.version();
        listings = listed;
        return strays;
    }

    private Stream<StrayFile> straysIn(LogDir dir, Listing listing) {
        return listing.names().stream().filter(name -> isStray(dir, name)).map(name -> new StrayFile(dir.name(), name));
    }

    private boolean isStray(LogDir dir, String name) {
        if (MoveMarker.directoryOf(name) != null) {
            return false;
        }
        TopicPartition partition = partitionOf(name);
        return partition == null ? NEVER_IN_USE.matcher(name).matches() : !store.mayOwn(partition, dir, name);
    }

    private static List<List<String>> namesIn(Map<LogDir, Listing> listed) {
        return listed.values().stream().map(Listing::names).toList();
    }

    private Map<LogDir, Listing> list(List<LogDir> directories, Map<LogDir, Listing> before) throws IOException {
        Map<LogDir, Listing> listed = new LinkedHashMap<>();
        for (LogDir dir : directories) {
            listed.put(dir, list(dir.disk(), before.get(dir)));
        }
        return listed;
    }

    private Listing list(Disk disk, @Nullable Listing before) throws IOException {
        long nowMs = clock.wallMs();
        long modifiedMs = disk.lastModifiedMs("");
        if (before != null
                && before.modifiedMs() == modifiedMs
                && before.listedMs() > modifiedMs + TIMESTAMP_RESOLUTION_MS) {
            return before;
        }
        List<String> names = disk.list("");
        // Each checkpoint modifies the directory, and leaves the same names.
        return new Listing(modifiedMs, nowMs, before != null && before.names().equals(names) ? before.names() : names);
    }

    private static @Nullable TopicPartition partitionOf(String name) {
        TopicPartition plain = PartitionDirectory.parse(name);
        return plain != null ? plain : PartitionDirectory.parseFuture(name);
    }
}
