package io.moldau.chaos.suite;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** The run of one test class. In a JVM of its own, the exit status is an {@link Outcome}. */
public final class ClassRun implements TestExecutionListener {

    /** The property with the tag expression that selects the tests. */
    static final String TAGS = "tags";

    private static final int FIRST_LINES = 5;
    private static final int LAST_LINES = 7;
    private static final int FRAMES = 3;

    private final PrintStream report;
    private final Map<TestIdentifier, Long> startsNs = new ConcurrentHashMap<>();
    private Outcome outcome = Outcome.PASSED;
    private boolean hasTests;

    private ClassRun(PrintStream report) {
        this.report = report;
    }

    /** The arguments are the class, and a file that gets its failed and skipped tests. */
    public static void main(String[] args) throws IOException {
        System.exit(run(args[0], args[1]).exitStatus);
    }

    static Outcome run(String className, String reportFile) throws IOException {
        try (PrintStream report = new PrintStream(reportFile, StandardCharsets.UTF_8)) {
            ClassRun run = new ClassRun(report);
            LauncherFactory.create()
                    .execute(
                            LauncherDiscoveryRequestBuilder.request()
                                    .selectors(DiscoverySelectors.selectClass(className))
                                    .filters(TagFilter.includeTags(System.getProperty(TAGS)))
                                    .build(),
                            run);
            return run.end();
        }
    }

    private synchronized Outcome end() {
        if (hasTests) {
            return outcome;
        }
        report.println("no test has the tags " + System.getProperty(TAGS));
        return Outcome.FAILED;
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        startsNs.put(test, System.nanoTime());
    }

    @Override
    public synchronized void executionSkipped(TestIdentifier test, String reason) {
        hasTests = true;
        report.println("skipped " + test.getLegacyReportingName() + ": " + reason);
    }

    @Override
    public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
        hasTests |= test.getParentId().isPresent();
        if (test.isTest()) {
            long seconds =
                    Duration.ofNanos(System.nanoTime() - startsNs.get(test)).toSeconds();
            System.out.printf("%s after %d s: %s%n", result.getStatus(), seconds, test.getLegacyReportingName());
        }
        result.getThrowable().ifPresent(failure -> {
            if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
                executionSkipped(test, failure.getMessage());
                return;
            }
            outcome = outcome.orWorse(Outcome.of(failure));
            failure.printStackTrace(System.out);
            report.println(Outcome.of(failure) + " " + test.getLegacyReportingName());
            summaryOf(failure).forEach(line -> report.println("  " + line));
        });
    }

    /** A long message names the difference at its end. */
    private static List<String> summaryOf(Throwable failure) {
        List<String> lines = new ArrayList<>(failure.toString().lines().toList());
        if (lines.size() > FIRST_LINES + LAST_LINES) {
            lines.subList(FIRST_LINES, lines.size() - LAST_LINES).clear();
            lines.add(FIRST_LINES, "...");
        }
        Stream.of(failure.getStackTrace())
                .filter(frame -> frame.getClassName().startsWith("io.moldau."))
                .limit(FRAMES)
                .forEach(frame -> lines.add("at " + frame.getFileName() + ":" + frame.getLineNumber()));
        return lines;
    }
}
