package io.moldau.chaos.suite;

import io.moldau.chaos.suite.Sources.Source;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Runs a {@link ClassRun} as Maven would run the class, and prints its result. Any thread. */
final class Forks implements Schedule.Runner {

    private static final int LINE_CHARACTERS = 400;

    private final Path systemTests;
    private final Path logs;
    private final Sources sources;
    private final List<String> givenOptions;
    private final List<String> failures = new CopyOnWriteArrayList<>();

    Forks(Path root, List<String> givenOptions) throws IOException {
        this.systemTests = root.resolve("system-tests");
        this.logs = Files.createDirectories(root.resolve("target/long"));
        this.sources = Sources.below(root);
        this.givenOptions = givenOptions;
    }

    @Override
    public Outcome run(Entry entry, int attempt, Duration limit) throws IOException, InterruptedException {
        Source source = sources.named(entry.name());
        String stem = entry.name() + (attempt == 1 ? "" : "-again");
        Path report = Files.writeString(logs.resolve(stem + ".report"), "");
        ProcessBuilder builder = new ProcessBuilder(command(entry, source, report))
                .directory(source.module().toFile())
                .redirectErrorStream(true)
                .redirectOutput(logs.resolve(stem + ".log").toFile());
        builder.environment().put("LANGUAGE", "C"); // as in bin/moldau
        long startNs = System.nanoTime();
        Process jvm = builder.start();
        boolean hasEnded = jvm.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
        List<String> lines = new ArrayList<>(Files.readAllLines(report));
        Outcome outcome;
        if (hasEnded) {
            outcome = Outcome.ofExit(jvm.exitValue());
        } else {
            List<ProcessHandle> children = jvm.descendants().toList();
            jvm.destroyForcibly().waitFor();
            children.forEach(ProcessHandle::destroyForcibly);
            boolean hasFailed = lines.stream().anyMatch(line -> line.startsWith(Outcome.FAILED.name()));
            outcome = hasFailed ? Outcome.FAILED : Outcome.OUT_OF_TIME;
            lines.add("killed at its limit");
        }
        long seconds = Duration.ofNanos(System.nanoTime() - startNs).toSeconds();
        String result = "%-11s %4d s  %s: %s%n".formatted(outcome, seconds, entry.part(), stem)
                + lines.stream()
                        .map(line -> "    " + line.substring(0, Math.min(line.length(), LINE_CHARACTERS)) + "\n")
                        .collect(Collectors.joining());
        System.out.print(result);
        if (outcome != Outcome.PASSED) {
            failures.add(result);
        }
        return outcome;
    }

    /** What it has printed of the attempts that have not passed. */
    String failures() {
        return String.join("", failures);
    }

    private List<String> command(Entry entry, Source source, Path report) throws IOException {
        List<String> line = new ArrayList<>();
        if (entry.isSimulated()) {
            line.addAll(List.of("nice", "-n", "19")); // only real processes have timeouts to meet
        }
        line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        line.add("@" + systemTests.resolve("target/test-classes/long-tests.options"));
        if (entry.isTimed()) {
            line.addAll(List.of("-XX:TieredStopAtLevel=4", "-Dmoldau.jvm.options=-XX:+UseSerialGC"));
        }
        if (entry.name().endsWith("IT")) {
            line.add("-Dlogback.configurationFile=logback-clients.xml");
        }
        line.add("-D" + ClassRun.TAGS + "=" + (entry.isTimed() ? "timed" : "chaos & !timed"));
        line.addAll(entry.options());
        line.addAll(givenOptions);
        String classPath = System.getProperty("java.class.path");
        if (!source.module().equals(systemTests)) {
            Path target = source.module().resolve("target");
            classPath = String.join(
                    File.pathSeparator,
                    target.resolve("test-classes").toString(),
                    classPath,
                    Files.readString(target.resolve("test.classpath")));
        }
        line.addAll(List.of("-cp", classPath, ClassRun.class.getName(), source.className(), report.toString()));
        return line;
    }
}
