package io.moldau.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The summary does not present a test that has not run as one that has passed. */
class SummaryTest {

    @TempDir
    private Path root;

    @Test
    void namesFailuresAndSkippedTests() throws IOException {
        report(
                "RedIT",
                "<failure>java.lang.AssertionError:\nlost a record\n\tat Frame</failure><system-out>-Dseed=7</system-out>");
        report("AssumingIT", "<skipped>TestAbortedException: Assumption failed: needs root</skipped>");
        report("ConditionalIT", "<skipped message='needs a KDC'/>");

        assertThat(Summary.page(root, 0))
                .contains(
                        "it: AssertionError: lost a record\n",
                        "-Dseed=7",
                        "skipped: needs root",
                        "skipped: needs a KDC",
                        "1 classes failed, 2 tests skipped")
                .doesNotContain("ok ", "did not run");
    }

    @Test
    void aReportOfAnEarlierBuildDoesNotCount() throws IOException {
        report("FreshIT", "");
        Files.setLastModifiedTime(report("StaleIT", ""), FileTime.fromMillis(0));

        assertThat(Summary.page(root, 1)).endsWith("1 classes did not run, or their JVM died: StaleIT");
    }

    private Path report(String name, String outcome) throws IOException {
        Files.createFile(
                Files.createDirectories(root.resolve("module/src/test/java")).resolve(name + ".java"));
        return Files.writeString(
                root.resolve("TEST-" + name + ".xml"),
                "<testsuite name='%s' time='1' tests='1'><testcase name='it'>%s</testcase></testsuite>"
                        .formatted(name, outcome));
    }
}
