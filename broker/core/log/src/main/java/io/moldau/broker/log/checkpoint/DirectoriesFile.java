package io.moldau.broker.log.checkpoint;

import io.moldau.broker.log.disk.Disk;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The other log directories of a broker with several, so that it notices one that is missing from {@code log.dirs}.
 * Kafka ignores the file. The methods block.
 *
 * @param self the name under which the others know this directory; it may be mounted elsewhere since
 */
public record DirectoriesFile(String self, List<String> others) {

    public static final String NAME = ".moldau_directories";

    /** The file of a log directory, or null if there is none. */
    public static @Nullable DirectoriesFile read(Disk disk) throws IOException, MalformedFileException {
        PropertiesFile file = PropertiesFile.read(disk, NAME);
        return file == null ? null : new DirectoriesFile(file.text("self"), file.list("other"));
    }

    /** The directories that these files name, and that are neither among the present ones nor the files' own. */
    public static Set<String> absent(Collection<DirectoriesFile> files, List<String> present) {
        Set<String> absent = new TreeSet<>();
        files.forEach(file -> absent.addAll(file.others()));
        files.forEach(file -> absent.remove(file.self()));
        present.forEach(absent::remove);
        return absent;
    }

    /** Replaces the file; durable on return. */
    public void write(Disk disk) throws IOException {
        var values = new Properties();
        values.setProperty("self", self);
        PropertiesFile.putList(values, "other", others);
        PropertiesFile.write(disk, NAME, values);
    }
}
