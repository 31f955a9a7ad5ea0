package io.moldau.controller.store.zookeeper;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Where an embedded ZooKeeper keeps its data: inside a log directory, so that it stays and moves with the volume of the
 * records. Data beside a log directory, in {@code <log directory>-zookeeper}, is used where it is.
 */
public final class EmbeddedDirectory {

    /**
     * Kafka refuses to start with a directory that is no partition's, but passes over those of this topic. With the
     * leading zero the name is no partition's for any release of Moldau.
     */
    public static final String NAME = "__cluster_metadata-02181";

    private static final String BESIDE = "-zookeeper";

    private EmbeddedDirectory() {}

    /** The directory for the data of a new server. */
    public static Path inside(Path logDirectory) {
        return logDirectory.resolve(NAME);
    }

    /** The directory that has a server's data, in or beside one of these log directories. Blocks. */
    public static Optional<Path> existing(List<String> logDirectories) {
        return Stream.concat(
                        logDirectories.stream().map(logs -> inside(Path.of(logs))),
                        logDirectories.stream()
                                .flatMap(logs -> Stream.of(logs, Path.of(logs).toString())
                                        .map(name -> Path.of(name + BESIDE))))
                .filter(directory -> Files.isDirectory(directory.resolve(EmbeddedZooKeeper.DATA)))
                .findFirst();
    }

    /**
     * The directory that a user means: the server's own, its log directory, or the name beside that, which scripts use
     * wherever the data lies. Empty if the name is no directory at all. Blocks.
     */
    public static Optional<Path> named(String name) {
        String plain = Path.of(name).toString();
        String logs = plain.endsWith(BESIDE) ? plain.substring(0, plain.length() - BESIDE.length()) : plain;
        boolean exists = Files.isDirectory(Path.of(name));
        return existing(List.of(exists ? plain : logs))
                .or(() -> exists ? Optional.of(Path.of(name)) : Optional.empty());
    }
}
