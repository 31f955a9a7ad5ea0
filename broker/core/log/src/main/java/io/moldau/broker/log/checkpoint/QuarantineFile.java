package io.moldau.broker.log.checkpoint;

import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.segment.OffsetRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * What a replica remembers of its audits. Most partitions have no such file, and Kafka ignores it. The methods block.
 *
 * @param damaged the offsets that are not served, in their order
 * @param gaps offsets at the ends of segments that have no records, and are no damage
 */
public record QuarantineFile(List<OffsetRange> damaged, List<OffsetRange> gaps) {
    public static final String NAME = "moldau-quarantine";

    private static final String DAMAGED = "damaged";
    private static final String GAP = "gap";

    /** Reads the file of a partition's directory; it must exist. */
    public static QuarantineFile read(Disk disk, String directory) throws IOException, MalformedFileException {
        String path = directory + "/" + NAME;
        var content = new QuarantineFile(new ArrayList<>(), new ArrayList<>());
        for (String entry : CheckpointText.parse(path, WholeFile.readText(disk, path))) {
            String[] fields = CheckpointText.fields(path, entry, 3);
            var range = new OffsetRange(CheckpointText.number(path, fields[1]), CheckpointText.number(path, fields[2]));
            switch (fields[0]) {
                case DAMAGED -> content.damaged.add(range);
                case GAP -> content.gaps.add(range);
                default -> throw new MalformedFileException(path, "an entry is of an unknown kind");
            }
        }
        return content;
    }

    /** Replaces the file, or deletes it if there is nothing to remember; durable on return. */
    public void write(Disk disk, String directory) throws IOException {
        String path = directory + "/" + NAME;
        List<String> entries = new ArrayList<>();
        damaged.forEach(range -> entries.add(DAMAGED + " " + range.start() + " " + range.end()));
        gaps.forEach(range -> entries.add(GAP + " " + range.start() + " " + range.end()));
        if (entries.isEmpty()) {
            disk.delete(path);
            disk.syncDirectory(directory);
        } else {
            WholeFile.replaceText(disk, path, CheckpointText.format(entries));
        }
    }
}
