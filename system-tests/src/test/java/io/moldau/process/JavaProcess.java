package io.moldau.process;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One child JVM. Its output, standard and error together, is appended to one file, so that the outputs of several runs
 * of the same program are in order.
 */
public final class JavaProcess implements Program {

    private static final int ARCHIVE_SECONDS = 120;

    /** The exit status after SIGKILL. */
    private static final int KILLED = 137;

    /**
     * The options of every child: most run for seconds only, in which the optimising compiler costs more time than it
     * saves. Tests that measure replace them with {@code moldau.jvm.options}.
     */
    private static final List<String> LIGHT = List.of(
            System.getProperty("moldau.jvm.options", "-XX:TieredStopAtLevel=1").split(" ", -1));

    /** Kafka's tools print numbers in the format of their locale. */
    private static final List<String> ENGLISH = List.of("-Duser.language=en", "-Duser.country=US");

    private static final Queue<Process> STARTED = new ConcurrentLinkedQueue<>();

    static {
        // A test that fails in its setup, or a build that is cancelled, leaves no process behind.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> STARTED.forEach(Process::destroyForcibly)));
    }

    private final String name;
    private final Path output;
    private final Process process;
    private final @Nullable ClassArchive archive;

    private JavaProcess(String name, Path output, Process process, @Nullable ClassArchive archive) {
        this.name = name;
        this.output = output;
        this.process = process;
        this.archive = archive;
        STARTED.add(process);
    }

    /**
     * Starts a JVM of the same Java as the caller's, and returns at once.
     *
     * @param name for messages; processes with the same first word share a {@link ClassArchive}
     * @param jvmOptions heap, properties, and a collector instead of the serial one
     * @param command the main class and its arguments
     */
    public static JavaProcess start(
            String name, Path output, List<String> jvmOptions, String classPath, List<String> command) {
        return start(Host.LOCAL, name, output, jvmOptions, classPath, command);
    }

    /** Starts a JVM on another host. */
    public static JavaProcess start(
            Host host, String name, Path output, List<String> jvmOptions, String classPath, List<String> command) {
        return start(host, name, output, jvmOptions, classPath, "", Map.of(), command);
    }

    /**
     * The same with more variables in its environment.
     *
     * @param more empty, or the end of the class path, which the program's archive does not know
     */
    static JavaProcess start(
            Host host,
            String name,
            Path output,
            List<String> jvmOptions,
            String classPath,
            String more,
            Map<String, String> environment,
            List<String> command) {
        // The JVM archives no classes that an agent may change.
        boolean hasAgent = jvmOptions.stream().anyMatch(option -> option.startsWith("-javaagent"));
        ClassArchive archive = hasAgent ? null : ClassArchive.of(name.split(" ", 2)[0], classPath, jvmOptions);
        List<String> line = new ArrayList<>(host.command());
        line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        if (archive != null) {
            line.addAll(archive.options());
        }
        line.addAll(LIGHT);
        line.addAll(ENGLISH);
        if (Runtime.version().feature() >= 23) {
            // As the launcher and its jar have it.
            line.addAll(List.of("--sun-misc-unsafe-memory-access=allow", "--enable-native-access=ALL-UNNAMED"));
        }
        if (jvmOptions.stream().noneMatch(option -> option.matches("-XX:\\+Use\\w+GC"))) {
            line.add("-XX:+UseSerialGC");
        }
        line.addAll(jvmOptions);
        line.add("-cp");
        line.add(more.isEmpty() ? classPath : classPath + File.pathSeparator + more);
        line.addAll(command);
        try {
            Path directory = Objects.requireNonNull(output.toAbsolutePath().getParent());
            Files.createDirectories(directory);
            ProcessBuilder builder = new ProcessBuilder(line)
                    .redirectErrorStream(true)
                    .redirectOutput(Redirect.appendTo(output.toFile()));
            builder.environment().put("LOG_DIR", directory.toString());
            builder.environment().remove("CLASSPATH");
            builder.environment().putAll(environment);
            return new JavaProcess(name, output, builder.start(), archive);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public long pid() {
        return process.pid();
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Path outputFile() {
        return output;
    }

    @Override
    public boolean isAlive() {
        return process.isAlive();
    }

    /** Ends the process as {@code kill -9} does and waits until it is gone. */
    public void kill9() {
        process.destroyForcibly();
        awaitExit(Limits.HANG);
    }

    /** Sends a signal, by its name for {@code kill}. */
    public void signal(String name) {
        try {
            // Small container images have no kill but that of the shell.
            int exit = new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid())
                    .inheritIO()
                    .start()
                    .waitFor();
            if (exit != 0) {
                throw new IllegalStateException("kill -" + name + " " + pid() + " ended with " + exit);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void terminate(Duration limit) {
        process.destroy();
        awaitExit(limit);
    }

    /** Waits for the process to end by itself; kills it and fails when it has not within {@code limit}. */
    public int awaitExit(Duration limit) {
        try {
            if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroyForcibly();
                throw new AssertionError(name + " still ran after " + limit + "\n" + tail());
            }
            if (archive != null) {
                archive.onExit(process.exitValue() == KILLED);
            }
            return process.exitValue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            process.destroyForcibly();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        if (archive != null && archive.isRecording()) {
            endInOrder();
        }
        if (process.isAlive()) {
            kill9();
        }
    }

    /** Lets the JVM write its {@link ClassArchive}; a paused process does not react, and is left running. */
    private void endInOrder() {
        process.destroy();
        try {
            if (process.waitFor(ARCHIVE_SECONDS, TimeUnit.SECONDS)) {
                awaitExit(Limits.HANG);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
