package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;

/** No sequence of an operator's steps loses or hides a record. docs/internals/simulation.md has the options. */
@ExtendWith(QuietLog.class)
class EnumerationTest {

    private static final long SEED = Long.getLong("sim.seed", 1);
    private static final int BASIC_STEPS = Integer.getInteger("sim.steps", 4);
    private static final int ANY_STEPS = Integer.getInteger("sim.steps.any", 2);
    private static final int SAMPLES = Integer.getInteger("sim.samples", 1_000);
    private static final int SAMPLED_STEPS = 7;

    @Test
    @EnabledIfSystemProperty(named = "sim.steps", matches = ".+")
    void allSequences() {
        enumerate(BASIC_STEPS, ANY_STEPS);
    }

    @Test
    @EnabledIfSystemProperty(named = "sim.samples", matches = ".+")
    void longerSequences() throws InterruptedException, ExecutionException {
        ClusterShape[] shapes = ClusterShape.values();
        Seeds.run(
                "EnumerationTest",
                SAMPLES,
                seed -> new SequenceRun(new StepSequence(shapes[(int) (seed % shapes.length)], List.of()), seed)
                        .drawing(SAMPLED_STEPS));
    }

    @Test
    @EnabledIfSystemProperty(named = "sim.sequence", matches = ".+")
    void oneSequence() {
        for (String name : System.getProperty("sim.sequence").split("\\+", -1)) {
            SequenceRun run = new SequenceRun(StepSequence.parse(name), SEED);
            run.world().timeline().onNote(System.out::println);
            run.run();
        }
    }

    private static void enumerate(int basicSteps, int anySteps) {
        String only = System.getProperty("sim.shape");
        Enumeration enumeration = new Enumeration(
                        SEED, sequence -> sequence.steps().size() <= (sequence.isBasic() ? basicSteps : anySteps))
                .merging(!Boolean.getBoolean("sim.unmerged"));
        assertThat(enumeration.run(Stream.of(ClusterShape.values())
                        .filter(shape ->
                                only == null || StepSequence.parse(only).shape() == shape)
                        .toList()))
                .isEmpty();
    }
}
