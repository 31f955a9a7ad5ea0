package io.moldau.broker.log.store;

import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.directory.PartitionDirectory;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds what looks like a log or a segment at the top of a log directory, and belongs to no log of the store. */
public final class StrayFiles {
    /** A file or directory, by its name in a log directory. */
    public record StrayFile(String logDir, String name) {}

    /** Other names are not a broker's business, or are marked for a deletion that is under way. */
    private static final Pattern NEVER_IN_USE = Pattern.compile(".*-(stray|future)|\\d{20}\\..*");

    /** @param partition null if no log has such a name */
    private record Candidate(
            LogDir dir, String name, @Nullable TopicPartition partition) {}

    private StrayFiles() {}

    /**
     * Lists the online directories in the background. A log that is deleted meanwhile may appear in the result.
     *
     * @param loop the store's loop, on which this is called and the result completes
     */
    public static CompletableFuture<List<StrayFile>> find(LogStore store, Background background, Loop loop) {
        List<LogDir> online =
                store.directories().stream().filter(LogDir::isOnline).toList();
        CompletableFuture<List<StrayFile>> found = new CompletableFuture<>();
        background.run(() -> list(online), loop, (candidates, error) -> {
            if (candidates == null) {
                found.completeExceptionally(error);
            } else {
                found.complete(candidates.stream()
                        .filter(each -> each.partition() == null || !store.mayOwn(each.partition(), each.dir()))
                        .map(each -> new StrayFile(each.dir().name(), each.name()))
                        .toList());
            }
        });
        return found;
    }

    private static List<Candidate> list(List<LogDir> directories) throws IOException {
        List<Candidate> candidates = new ArrayList<>();
        for (LogDir dir : directories) {
            for (String name : dir.disk().list("")) {
                TopicPartition partition = PartitionDirectory.parse(name);
                if (partition != null || NEVER_IN_USE.matcher(name).matches()) {
                    candidates.add(new Candidate(dir, name, partition));
                }
            }
        }
        return candidates;
    }
}
