package io.moldau.process;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The classes of a program, prepared for the JVM (JEP 350): with an archive a broker starts for half to two thirds of
 * the CPU time. One run of each program records the archive when it ends, and later runs with the same jars start from
 * it. To record takes as much CPU time as two to four starts save, so that only {@link #PROGRAMS} have one. The JVM
 * ignores an archive that does not fit.
 */
final class ClassArchive {

    /** The programs that a build starts many times. */
    private static final Set<String> PROGRAMS = Set.of("Kafka", "Moldau", "ZooKeeper", "kafka-dump-log");

    /** An option of a JVM that does not record, as it ends too late for others to profit from it. */
    static final String USE_ONLY = "-Dmoldau.archive=use";

    /** A benchmark of starts turns archives off, as only some of its programs would have one. */
    private static final boolean ENABLED = !Boolean.getBoolean("moldau.without.archives");

    private final Path archive;
    private final Path recording;
    private final boolean isRecording;

    private ClassArchive(Path archive, boolean mayRecord) throws IOException {
        this.archive = archive;
        this.recording = archive.resolveSibling(archive.getFileName() + ".recording");
        this.isRecording = mayRecord && !Files.exists(archive) && claim(recording);
    }

    /** Only the process that creates the file records; several tests start brokers at the same time. */
    private static boolean claim(Path recording) throws IOException {
        try {
            Files.createFile(recording);
            return true;
        } catch (FileAlreadyExistsException e) {
            return false;
        }
    }

    /**
     * The archive for a program with this class path; null if it has none, or if a directory is on the class path, as
     * the JVM archives jars only.
     */
    static @Nullable ClassArchive of(String program, String classPath, List<String> jvmOptions) {
        if (!PROGRAMS.contains(program)
                || !ENABLED
                || Stream.of(classPath.split(File.pathSeparator, -1))
                        .anyMatch(entry -> Files.isDirectory(Path.of(entry)))) {
            return null;
        }
        Path directory = ClassPaths.runs().resolveSibling("archives");
        try {
            Files.createDirectories(directory);
            String name = program + "-" + Integer.toHexString(jars(classPath).hashCode()) + ".jsa";
            return new ClassArchive(directory.resolve(name), !jvmOptions.contains(USE_ONLY));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether this run records: only a JVM that ends in order writes what it has recorded. */
    boolean isRecording() {
        return isRecording;
    }

    /** The JVM options that record the archive, or use it. */
    List<String> options() {
        List<String> options = new ArrayList<>(List.of("-Xshare:auto", "-Xlog:cds*=off"));
        if (isRecording) {
            options.add("-XX:ArchiveClassesAtExit=" + recording);
        } else if (Files.exists(archive)) {
            options.add("-XX:SharedArchiveFile=" + archive);
        }
        return options;
    }

    /** Takes what the run has recorded; a later run records if that is nothing, or if a kill may have cut it short. */
    void onExit(boolean killed) {
        try {
            if (isRecording && !killed && Files.exists(recording) && Files.size(recording) > 0) {
                Files.move(recording, archive, StandardCopyOption.ATOMIC_MOVE);
            } else if (isRecording) {
                Files.deleteIfExists(recording);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Each jar with its size and time, as a new jar needs a new archive. */
    private static List<String> jars(String classPath) throws IOException {
        List<String> jars = new ArrayList<>();
        for (String entry : classPath.split(File.pathSeparator, -1)) {
            if (entry.endsWith("/*")) {
                try (Stream<Path> files = Files.list(Path.of(entry).getParent())) {
                    files.sorted().map(ClassArchive::version).forEach(jars::add);
                }
            } else {
                jars.add(version(Path.of(entry)));
            }
        }
        return jars;
    }

    private static String version(Path jar) {
        File file = jar.toFile();
        return file + " " + file.length() + " " + file.lastModified();
    }
}
