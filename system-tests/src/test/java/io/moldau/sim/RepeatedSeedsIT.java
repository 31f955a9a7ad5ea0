package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerFixture;
import io.moldau.process.JavaProcess;
import io.moldau.process.Limits;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A seed has the same events in another JVM, where hashes of identities and the order of {@code Set.of} differ.
 * Otherwise the fixed seeds of every build could fail by chance, and a failure could not be repeated.
 */
@Tag("chaos")
class RepeatedSeedsIT {
    private static final int SEEDS = 33;
    private static final String PREFIX = "events of run ";

    @Test
    void twoJvmsAgree() {
        Path directory = BrokerFixture.freshDirectory("RepeatedSeeds");
        try (JavaProcess first = start(directory.resolve("first.out"));
                JavaProcess second = start(directory.resolve("second.out"))) {
            assertThat(runsOf(first)).hasSize(2 * SEEDS).containsExactlyElementsOf(runsOf(second));
        }
    }

    private static JavaProcess start(Path output) {
        return JavaProcess.start(
                "Simulation",
                output,
                List.of("-Xmx256m", "-Dlogback.configurationFile=logback-clients.xml"),
                System.getProperty("java.class.path"),
                List.of(RepeatedSeedsIT.class.getName()));
    }

    private static List<String> runsOf(JavaProcess process) {
        // Each JVM computes for a minute or two, and shares its core with other tests.
        assertThat(process.awaitExit(Limits.HANG.multipliedBy(5)))
                .as(process::tail)
                .isZero();
        return process.output().lines().filter(line -> line.startsWith(PREFIX)).toList();
    }

    public static void main(String[] args) {
        for (int seed = 1; seed <= 2 * SEEDS; seed++) {
            Run simulation = seed <= SEEDS ? SimulationTest.simulation(seed) : MistakeSimulationTest.simulation(seed);
            simulation.run();
            System.out.println(
                    PREFIX + seed + ": " + simulation.world().timeline().steps());
        }
    }
}
