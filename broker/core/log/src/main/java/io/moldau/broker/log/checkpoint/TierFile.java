package io.moldau.broker.log.checkpoint;

import io.moldau.broker.log.disk.Disk;
import java.io.IOException;
import java.util.List;

/**
 * Says that a log continues in the bucket below its first segment. It is durable before the first such segment goes, so
 * the log keeps its start whatever settings a later run has.
 *
 * @param startOffset the log start offset is at least this
 * @param localOffset the bucket has the records from the log start offset up to this one, exclusive
 */
public record TierFile(long startOffset, long localOffset) {
    public static final String NAME = "moldau-tier";

    public static TierFile read(Disk disk, String directory) throws IOException, MalformedFileException {
        String path = directory + "/" + NAME;
        List<String> entries = CheckpointText.parse(path, WholeFile.readText(disk, path));
        if (entries.size() != 1) {
            throw new MalformedFileException(path, "has " + entries.size() + " entries instead of 1");
        }
        String[] fields = CheckpointText.fields(path, entries.get(0), 2);
        return new TierFile(CheckpointText.number(path, fields[0]), CheckpointText.number(path, fields[1]));
    }

    /** Replaces the file durably. Blocks. */
    public void write(Disk disk, String directory) throws IOException {
        WholeFile.replaceText(
                disk, directory + "/" + NAME, CheckpointText.format(List.of(startOffset + " " + localOffset)));
    }

    /** Removes the file durably. Blocks. */
    public static void delete(Disk disk, String directory) throws IOException {
        disk.delete(directory + "/" + NAME);
        disk.syncDirectory(directory);
    }
}
