package io.moldau.chaos.suite;

import io.moldau.chaos.suite.Sources.Source;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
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
    private final Queue<SharedJvm> idle = new ConcurrentLinkedQueue<>();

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
        Path log = logs.resolve(stem + ".log");
        long startNs = System.nanoTime();
        Optional<Outcome> ended = entry.isSimulated() && source.module().equals(systemTests)
                ? runShared(entry, source, report, log, limit)
                : runAlone(entry, source, report, log, limit);
        List<String> lines = new ArrayList<>(Files.readAllLines(report));
        Outcome outcome;
        if (ended.isPresent()) {
            outcome = ended.get();
        } else {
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

    private Optional<Outcome> runAlone(Entry entry, Source source, Path report, Path log, Duration limit)
            throws IOException, InterruptedException {
        Process jvm = jvm(
                        entry, source, entry.options(), ClassRun.class.getName(), source.className(), report.toString())
                .redirectOutput(log.toFile())
                .start();
        if (jvm.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
            return Optional.of(Outcome.ofExit(jvm.exitValue()));
        }
        List<ProcessHandle> children = jvm.descendants().toList();
        jvm.destroyForcibly().waitFor();
        children.forEach(ProcessHandle::destroyForcibly);
        return Optional.empty();
    }

    private Optional<Outcome> runShared(Entry entry, Source source, Path report, Path log, Duration limit)
            throws IOException {
        SharedJvm jvm = idle.poll();
        if (jvm == null) {
            jvm = new SharedJvm(jvm(entry, source, List.of("@../.ci/optimised.options"), SharedJvm.class.getName())
                    .start());
        }
        List<String> properties = new ArrayList<>(entry.options());
        givenOptions.stream().filter(option -> option.startsWith("-D")).forEach(properties::add);
        Optional<Outcome> outcome = jvm.run(source.className(), properties, report, log, limit);
        if (outcome.equals(Optional.of(Outcome.PASSED))) {
            idle.add(jvm);
        } else {
            jvm.kill(); // what a failed class leaves behind must not fail the next
        }
        return outcome;
    }

    private ProcessBuilder jvm(Entry entry, Source source, List<String> options, String... program) throws IOException {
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
        line.addAll(options);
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
        line.addAll(List.of("-cp", classPath));
        line.addAll(List.of(program));
        ProcessBuilder builder =
                new ProcessBuilder(line).directory(source.module().toFile()).redirectErrorStream(true);
        builder.environment().put("LANGUAGE", "C"); // as in bin/moldau
        return builder;
    }
}
