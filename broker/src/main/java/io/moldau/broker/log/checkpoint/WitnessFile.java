package io.moldau.broker.log.checkpoint;

import io.moldau.broker.log.disk.Disk;
import java.io.IOException;
import java.util.List;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * What a log directory remembers of the metadata store. Kafka ignores the file. The methods block.
 *
 * @param count the broker's count of changes; the broker writes it to the store first, so a store with a lower count
 *     has gone back in time
 * @param settings the paths of the nodes that have settings of this broker or of a topic
 */
public record WitnessFile(long count, List<String> settings) {

    public static final String NAME = ".moldau_witness";

    /** The file of a log directory, or null if there is none. */
    public static @Nullable WitnessFile read(Disk disk) throws IOException, MalformedFileException {
        PropertiesFile file = PropertiesFile.read(disk, NAME);
        return file == null ? null : new WitnessFile(file.number("count"), file.list("settings"));
    }

    /** Replaces the file; durable on return. */
    public void write(Disk disk) throws IOException {
        var values = new Properties();
        values.setProperty("count", Long.toString(count));
        PropertiesFile.putList(values, "settings", settings);
        PropertiesFile.write(disk, NAME, values);
    }
}
