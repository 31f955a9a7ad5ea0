package io.moldau.broker.log.checkpoint;

import io.moldau.broker.log.disk.Disk;
import io.moldau.protocol.api.TopicPartition;
import java.io.IOException;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * The file that says why a broker has set a log aside. It lies in the stray's directory, and Kafka ignores it. The
 * methods block.
 *
 * @param partition in full: the name of the directory may have a shortened topic
 * @param timeMs when the broker set the log aside, in milliseconds since the epoch
 * @param logStartOffset the first offset that the log served, or 0 if that is unknown
 * @param mayHaveGaps whether compaction may have removed batches
 * @param reason a phrase for the operator
 */
public record StrayNote(
        TopicPartition partition, long timeMs, long logStartOffset, boolean mayHaveGaps, String reason) {

    public static final String NAME = ".moldau_stray";

    /** The note in a directory, or null: the strays of Kafka and of earlier releases have none. */
    public static @Nullable StrayNote read(Disk disk, String directory) throws IOException, MalformedFileException {
        PropertiesFile file = PropertiesFile.read(disk, directory + "/" + NAME);
        return file == null
                ? null
                : new StrayNote(
                        new TopicPartition(file.text("topic"), (int) file.number("partition")),
                        file.number("time.ms"),
                        file.number("log.start.offset"),
                        Boolean.parseBoolean(file.text("compacted")),
                        file.text("reason"));
    }

    /** Writes the note into a directory; durable on return. */
    public void write(Disk disk, String directory) throws IOException {
        var values = new Properties();
        values.setProperty("topic", partition.topic());
        values.setProperty("partition", Integer.toString(partition.partition()));
        values.setProperty("time.ms", Long.toString(timeMs));
        values.setProperty("log.start.offset", Long.toString(logStartOffset));
        values.setProperty("compacted", Boolean.toString(mayHaveGaps));
        values.setProperty("reason", reason);
        PropertiesFile.write(disk, directory + "/" + NAME, values);
    }
}
