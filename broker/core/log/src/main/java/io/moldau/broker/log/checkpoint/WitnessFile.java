package io.moldau.broker.log.checkpoint;

import io.moldau.broker.log.disk.Disk;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a log directory remembers of the metadata store. Kafka ignores the file. The methods block.
 *
 * @param count the broker's count of changes; the broker writes it to the store first, so a store with a lower count
 *     has gone back in time
 * @param settings the paths of the nodes that have settings of this broker or of a topic
 * @param levels the stored levels of features, by their names
 * @param tiered the names of the tiered topics
 */
public record WitnessFile(long count, List<String> settings, Map<String, Integer> levels, List<String> tiered) {

    public static final String NAME = ".moldau_witness";

    private static final String LEVEL = "level.";

    private static final String LISTED = "listed";

    /** Whether the directory had the checkpoint that lists its logs when the file was written; false if that is unknown. */
    public static boolean hadListOfLogs(Disk disk) throws IOException {
        try {
            PropertiesFile file = PropertiesFile.read(disk, NAME);
            return file != null && Boolean.parseBoolean(file.values().getProperty(LISTED));
        } catch (MalformedFileException e) {
            return false;
        }
    }

    /** The file of a log directory, or null if there is none. */
    public static @Nullable WitnessFile read(Disk disk) throws IOException, MalformedFileException {
        PropertiesFile file = PropertiesFile.read(disk, NAME);
        if (file == null) {
            return null;
        }
        Map<String, Integer> levels = new TreeMap<>();
        for (String key : file.values().stringPropertyNames()) {
            if (key.startsWith(LEVEL)) {
                levels.put(key.substring(LEVEL.length()), (int) file.number(key));
            }
        }
        return new WitnessFile(file.number("count"), file.list("settings"), levels, file.list("tiered"));
    }

    /** Replaces the file; durable on return. */
    public void write(Disk disk) throws IOException {
        var values = new Properties();
        values.setProperty("count", Long.toString(count));
        PropertiesFile.putList(values, "settings", settings);
        levels.forEach((feature, level) -> values.setProperty(LEVEL + feature, level.toString()));
        PropertiesFile.putList(values, "tiered", tiered);
        if (disk.exists(OffsetCheckpoint.HIGH_WATERMARKS)) {
            values.setProperty(LISTED, "true");
        }
        PropertiesFile.write(disk, NAME, values);
    }
}
