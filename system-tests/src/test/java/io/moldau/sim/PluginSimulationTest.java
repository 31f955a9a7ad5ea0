package io.moldau.sim;

import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Only the seeds of {@link SimulationTest} whose brokers have a plug-in; {@code -Dsim.plugins=1000} runs so many. */
@ExtendWith(QuietLog.class)
@Tag("chaos")
class PluginSimulationTest {
    @Test
    void noSeedBreaksAnInvariant() throws InterruptedException, ExecutionException {
        Seeds.run(
                "PluginSimulationTest",
                Integer.getInteger("sim.plugins", 200),
                number -> SimulationTest.simulation(number * Variant.PLUGIN_EVERY));
    }
}
