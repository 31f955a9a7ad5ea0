package io.moldau.cli.perf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.cli.common.Failure;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

class LoadOptionsTest {

    @Command
    private static final class Measured {
        @Mixin
        private LoadOptions load = new LoadOptions();
    }

    @Test
    void valuesOfAnySizeFitInTheHeapOfACommand() {
        assertThat(differentValues(100)).isEqualTo(1_000);
        assertThat(differentValues(1_000_000)).isEqualTo(67);
        assertThat(load("67108864").records()).isEqualTo(100_000);
        assertThatThrownBy(() -> load("67108865").records())
                .isInstanceOf(Failure.class)
                .hasMessageContaining("--size from 16 to 67108864");
    }

    private static long differentValues(int size) {
        LongFunction<byte[]> values = Load.letters(size);
        return LongStream.range(1, 2_000)
                .filter(number -> values.apply(number) == values.apply(0))
                .findFirst()
                .orElseThrow();
    }

    private static LoadOptions load(String size) {
        Measured command = new Measured();
        new CommandLine(command).parseArgs("--size", size);
        return command.load;
    }
}
