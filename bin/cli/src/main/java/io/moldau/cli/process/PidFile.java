package io.moldau.cli.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The file {@code broker-n.pid}, which has the process id of broker n. */
record PidFile(Path path) {

    private static final String PREFIX = "broker-";
    private static final String SUFFIX = ".pid";

    static PidFile of(Path directory, int brokerId) {
        return new PidFile(directory.resolve(PREFIX + brokerId + SUFFIX));
    }

    /** The pid files in a directory; none when the directory does not exist. */
    static List<PidFile> in(Path directory) throws IOException {
        List<PidFile> files = new ArrayList<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, PREFIX + "*" + SUFFIX)) {
            found.forEach(path -> files.add(new PidFile(path)));
        } catch (NoSuchFileException | NotDirectoryException e) {
            return List.of();
        }
        return files;
    }

    void write() throws IOException {
        Files.createDirectories(path.toAbsolutePath().getParent());
        Files.writeString(path, ProcessHandle.current().pid() + System.lineSeparator());
    }

    void delete() {
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The broker id from the file name. */
    String brokerId() {
        String name = path.getFileName().toString();
        return name.substring(PREFIX.length(), name.length() - SUFFIX.length());
    }

    /** The process, if it is still alive and a broker: after a crash another program may have got its process id. */
    Optional<ProcessHandle> process() throws IOException {
        try {
            return ProcessHandle.of(Long.parseLong(Files.readString(path).strip()))
                    .filter(process ->
                            process.info().commandLine().orElse("moldau").contains("moldau"));
        } catch (NumberFormatException | NoSuchFileException e) {
            return Optional.empty();
        }
    }
}
