package io.moldau.process;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** A server that Debian lacks, and conda-forge has as one file. */
public final class CondaProgram {

    private CondaProgram() {}

    /**
     * The file that {@code -Dmoldau.NAME} names, or the one on the PATH, or else one that micromamba installs.
     *
     * @param condaPackage with its version
     */
    public static synchronized Path find(String name, String condaPackage) throws IOException {
        String given = System.getProperty("moldau." + name);
        if (given != null) {
            return Path.of(given);
        }
        Path prefix = ClassPaths.runs().resolveSibling(name);
        Path program = Stream.of(
                        Objects.requireNonNullElse(System.getenv("PATH"), "").split(File.pathSeparator))
                .map(place -> Path.of(place, name))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst()
                .orElse(prefix.resolve("bin/" + name));
        try (FileChannel turn = FileChannel.open(
                prefix.resolveSibling(name + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            turn.lock(); // other JVMs run tests, too
            if (!Files.isExecutable(program)) {
                NativeCommand.output(
                        Map.of(),
                        "micromamba",
                        "create",
                        "-q",
                        "-y",
                        "-p",
                        prefix.toString(),
                        "--override-channels",
                        "-c",
                        "conda-forge",
                        "--no-deps",
                        condaPackage);
            }
        } catch (IllegalStateException e) {
            throw new IOException(name + " is missing: put it or micromamba on the PATH, or set -Dmoldau." + name, e);
        }
        return program;
    }
}
