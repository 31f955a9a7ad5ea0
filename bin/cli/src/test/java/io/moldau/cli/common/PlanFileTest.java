package io.moldau.cli.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlanFileTest {

    private final List<String> warnings = new ArrayList<>();

    @TempDir
    Path directory;

    private List<Long> offsets(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("p.json"), text, StandardCharsets.UTF_16);
        return PlanFile.read(file, "list", "EXAMPLE", warnings::add).stream()
                .map(entry -> entry.longInteger("offset"))
                .toList();
    }

    @Test
    void aNameGivenTwiceHasAWarningWithBothLines() throws IOException {
        assertThat(offsets("{\"list\":[{\"offset\":1,\r\n\"offset\":5000000000},{\"offset\":-1}]}"))
                .containsExactly(5_000_000_000L, -1L);
        assertThat(warnings).singleElement().asString().contains("p.json, line 2: \"offset\" is also set in line 1");
    }

    /** The last one has the bits of -1, which deletes all records. */
    @ParameterizedTest
    @ValueSource(strings = {"\"1\"", "1.5", "null", "18446744073709551615"})
    void aValueOfAnotherKindIsRefusedWithItsLine(String value) {
        assertThatThrownBy(() -> offsets("{\"other\":[1,\n2],\"list\":[{\"offset\":1},\n{\"offset\":" + value + "}]}"))
                .hasMessageContaining("p.json, line 3: \"offset\" must be a whole number");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"list\":[\n{\"offset\":1},]}", "{\n// note\n}", "{\"list\":[\n{", "{\n'list':1}"})
    void whatIsNoJsonIsRefusedWithItsLine(String text) {
        assertThatThrownBy(() -> offsets(text))
                .hasMessageContaining("p.json is not JSON in line 2: Unexpected")
                .hasMessageNotContainingAny("Feature", "Source");
    }

    @Test
    void tooManyValuesAreRefused() {
        assertThatThrownBy(() -> offsets("[" + "1,".repeat(2_000_000) + "1]"))
                .hasMessageContaining("more than 2000000");
    }

    @Test
    void aSecondDocumentIsRefused() {
        assertThatThrownBy(() -> offsets("{\"list\":[{\"offset\":1}]}\n{\"list\":[{\"offset\":2}]}"))
                .hasMessageContaining("p.json, line 2: a second document");
    }

    @Test
    void onlyANumberInQuotesIsBlamedOnQuotes() {
        var entry = new PlanFile.Entry("here", Map.of("text", "0", "fraction", 0.0, "large", 1L << 31), "EXAMPLE");

        assertThatThrownBy(() -> entry.integer("text")).hasMessageContaining("a whole number without quotes;");
        assertThatThrownBy(() -> entry.longInteger("fraction"))
                .hasMessageContaining("a whole number without a decimal point");
        assertThatThrownBy(() -> entry.integer("large")).hasMessageContaining("a whole number with fewer digits;");
    }
}
