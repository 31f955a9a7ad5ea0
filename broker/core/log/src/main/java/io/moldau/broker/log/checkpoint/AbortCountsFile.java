package io.moldau.broker.log.checkpoint;

import io.moldau.broker.log.disk.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * How many entries the {@code .txnindex} of each segment has. A segment without aborted transactions has no such index,
 * so nothing else shows that one is missing or short. Only logs with transactions have this file, and Kafka ignores it.
 * It is a text checkpoint of version 0 with a line for each segment. The methods block.
 */
public final class AbortCountsFile {
    public static final String NAME = "moldau-abort-counts";

    /**
     * The count of one segment.
     *
     * @param segmentBytes the count says nothing about a segment of another size: that was appended to or cleaned since
     */
    public record Count(long baseOffset, long segmentBytes, long entries) {}

    private AbortCountsFile() {}

    /** Reads the file of a partition's directory; it must exist. */
    public static List<Count> read(Disk disk, String directory) throws IOException, MalformedFileException {
        String path = directory + "/" + NAME;
        var counts = new ArrayList<Count>();
        for (String entry : CheckpointText.parse(path, WholeFile.readText(disk, path))) {
            String[] fields = CheckpointText.fields(path, entry, 3);
            counts.add(new Count(
                    CheckpointText.number(path, fields[0]),
                    CheckpointText.number(path, fields[1]),
                    CheckpointText.number(path, fields[2])));
        }
        return counts;
    }

    /** Replaces the file without forcing it: a start reads the segments whose counts a machine crash has lost. */
    public static void writeLazily(Disk disk, String directory, List<Count> counts) throws IOException {
        List<String> entries = counts.stream()
                .map(count -> count.baseOffset() + " " + count.segmentBytes() + " " + count.entries())
                .toList();
        WholeFile.replaceTextLazily(disk, directory + "/" + NAME, CheckpointText.format(entries));
    }
}
