package io.moldau.broker.coordinator.group.consumer;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.protocol.runtime.TestSeed;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code -Dgroups.seeds=5000} runs more seeds, {@code -Dseed=42} begins with another. */
class GroupModelTest {
    @Test
    void noSeedBreaksARule() {
        long first = TestSeed.get();
        for (long seed = first; seed < first + Integer.getInteger("groups.seeds", 60); seed++) {
            try {
                new GroupModel(seed, GroupModel.Bug.NONE).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("-Dseed=" + seed + ": " + e, e);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aPlantedBugIsFound(GroupModel.Bug bug) {
        assertThatThrownBy(() -> LongStream.range(1, 300).forEach(seed -> new GroupModel(seed, bug).run()))
                .isInstanceOf(AssertionError.class)
                .hasMessageFindingMatch("the partitions of all members|a replay|an owner's commit");
    }
}
