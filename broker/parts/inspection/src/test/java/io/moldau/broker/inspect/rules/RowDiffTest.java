package io.moldau.broker.inspect.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.relations.Row;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RowDiffTest {
    private static List<Row> rows(String letters) {
        return letters.chars()
                .mapToObj(letter -> Row.of(Character.toString(letter)))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "abc, abc, '', ''",
        "abc, cab, '', ''",
        "abc, axc, b, x",
        "aab, ba, a, ''",
        "'', aa, '', aa",
        "abc, bcdd, a, dd"
    })
    void countsCopiesAndIgnoresOrder(String before, String after, String removed, String added) {
        assertThat(RowDiff.between(rows(before), rows(after))).isEqualTo(new RowDiff(rows(removed), rows(added)));
    }
}
