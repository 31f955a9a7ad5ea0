package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.List;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No sequence of an operator's steps loses or hides a record. docs/internals/simulation.md has the options. */
@ExtendWith(QuietLog.class)
class EnumerationTest {

    private static final long SEED = Long.getLong("sim.seed", 1);
    private static final int BASIC_STEPS = Integer.getInteger("sim.steps", 4);
    private static final int ANY_STEPS = Integer.getInteger("sim.steps.any", 2);
    private static final int SAMPLES = Integer.getInteger("sim.samples", 300);
    private static final int SAMPLED_STEPS = 7;

    @Test
    void eachStep() {
        requireClean(new Enumeration(SEED, List.of(OperatorStep.values()), 1), ClusterShape.values());
    }

    /** Long sequences on which a safeguard or an exemption depends. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "tiered-single:bucket-down,old-leader-disk,run-old-release,reassign",
                "tiered-single:wrong-bucket,run-old-release,lose-store,confirm",
                "tiered-single:lose-bucket,kill-leader,empty-leader-disk,lose-store",
                "tiered-single:old-store,old-leader-disk,lead-without-bucket,old-bucket",
                "tiered-single:lose-bucket,empty-leader-disk,old-leader-disk,run-old-release",
                "tiered-single:old-bucket,lose-store,empty-leader-disk",
                "tiered-single:old-store,reassign,old-leader-disk,old-bucket",
                "tiered-single:clone-writes,old-leader-disk,lead-without-bucket,old-bucket",
                "tiered-single:kill-leader,empty-leader-disk,lose-store,old-bucket",
                "tiered-single:kill-leader,empty-leader-disk,lose-store,lose-bucket",
                "tiered-pair:kill-leader,old-leader-disk,run-old-release,old-bucket",
                "tiered-pair:wrong-bucket,run-old-release,lose-store,confirm",
                "tiered-pair:reassign,bucket-down,empty-leader-disk,kill-leader",
                "tiered-pair:reassign,old-bucket,empty-follower-disk,empty-leader-disk",
                "tiered-pair:reassign,clone-writes,old-follower-disk,remove-first-segment",
                "copied-pair:lose-bucket,kill-all,empty-all-disks,lose-store",
            })
    void hardSequences(String name) {
        assertThatCode(SequenceRun.of(StepSequence.parse(name), SEED)::run).doesNotThrowAnyException();
    }

    /** Samples beyond those of {@link #longerSequences} on which a safeguard or an exemption depends. */
    @ParameterizedTest
    @ValueSource(
            longs = {
                260, 397, 439, 825, 932, 1147, 1378, 1417, 1478, 1760, 1881, 2343, 2440, 2458, 2503, 2632, 3324, 3475,
                3570, 3835, 4312, 4385, 4653, 4868, 4991, 5298, 6642, 6964, 7440, 7561, 8215, 9625, 9655
            })
    void hardSamples(long seed) {
        assertThatCode(sample(seed)::run).doesNotThrowAnyException();
    }

    @Test
    @Tag("chaos")
    void variants() {
        requireClean(new Enumeration(SEED, List.of(OperatorStep.values()), ANY_STEPS), ClusterShape.values());
    }

    @Test
    @Tag("chaos")
    void longerSequences() throws InterruptedException, ExecutionException {
        Seeds.run("EnumerationTest", SAMPLES, EnumerationTest::sample);
    }

    private static SequenceRun sample(long seed) {
        ClusterShape[] shapes = ClusterShape.values();
        return SequenceRun.drawn(shapes[(int) (seed % shapes.length)], SAMPLED_STEPS, seed);
    }

    @Test
    @EnabledIfSystemProperty(named = "sim.sequence", matches = ".+")
    void oneSequence() {
        assertThat(System.getProperty("sim.sequence").split("\\+", -1)).allSatisfy(name -> {
            SequenceRun run = SequenceRun.of(StepSequence.parse(name), SEED);
            run.world().timeline().onNote(System.out::println);
            assertThatCode(run::run).doesNotThrowAnyException();
        });
    }

    static Enumeration basic() {
        return new Enumeration(SEED, OperatorStep.basic(), BASIC_STEPS);
    }

    private static void requireClean(Enumeration enumeration, ClusterShape... shapes) {
        assertThat(enumeration.run(shapes)).isEmpty();
    }
}
