package io.moldau.chaos.suite;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.Limits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedJvmTest {
    private final SharedJvm jvm;
    private final Path directory;

    SharedJvmTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.jvm = new SharedJvm(new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dtags=none()",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SharedJvm.class.getName())
                .redirectErrorStream(true)
                .start());
    }

    static class Sample {
        @Test
        void act() throws InterruptedException {
            String action = System.getProperty("sample.action", "pass");
            System.out.print("is to " + action);
            switch (action) {
                case "exit" -> Runtime.getRuntime().halt(0);
                case "hang" -> new CountDownLatch(1).await();
                default -> assertThat(action).isEqualTo("pass");
            }
        }
    }

    @AfterEach
    void kill() {
        jvm.kill();
    }

    @Test
    void eachClassHasItsOwnPropertiesLogAndOutcome() throws IOException {
        assertThat(run(Limits.HANG, "-Dsample.action=fail")).contains(Outcome.FAILED);
        assertThat(directory.resolve("report")).content().contains("FAILED act()");

        assertThat(run(Limits.HANG)).contains(Outcome.PASSED);
        assertThat(directory.resolve("log")).content().contains("is to pass").doesNotContain("is to fail");

        assertThat(run(Limits.HANG, "-Dsample.action=exit")).contains(Outcome.FAILED);
    }

    @Test
    void aClassEndsAtItsLimit() throws IOException {
        assertThat(run(Duration.ofMillis(1), "-Dsample.action=hang")).isEmpty();
    }

    private Optional<Outcome> run(Duration limit, String... properties) throws IOException {
        return jvm.run(
                Sample.class.getName(),
                List.of(properties),
                directory.resolve("report"),
                directory.resolve("log"),
                limit);
    }
}
