package io.moldau.broker.inspect.rules.datalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProgramTest {
    private static final List<Signature> INPUTS = List.of(new Signature(
            "logs", List.of("topic", "size", "isr"), List.of(ValueType.TEXT, ValueType.INTEGER, ValueType.ARRAY)));

    private static Program compile(String text) {
        return new Program(Map.of("f", "relation r(n: integer). # a comment\n" + text), INPUTS);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            r(1)                                  | f:2:5: expected '.', found the end of the file
            r(1) :- logs(topic: "a).              | f:2:21: this text has no closing quote
            r(1) :- logs(topic: 'a').             | f:2:21: text stands in double quotes
            r(1); r(2).                           | f:2:5: unexpected character U+003B
            r(9223372036854775808).               | f:2:3: this number is too large
            r(1) :- logs(t, _, _).                | f:2:15: expected ':' after the column t (a variable
            r(1) :- log(_).                       | f:2:9: there is no relation log
            r(1) :- logs(_).                      | f:2:9: logs needs one argument for each of [topic, size, isr]
            r(N) :- logs(bytes: N).               | f:2:14: logs has no column bytes
            r(N) :- logs(size: N, size: 1).       | f:2:23: the column size is named twice
            r(N) :- logs(size: N, _).             | f:2:23: name the columns of all arguments
            r(N).                                 | f:2:3: N is not bound
            r(1) :- not logs(size: N).            | f:2:24: N is not bound
            r(N) :- N = M, M = N.                 | f:2:13: M is not bound
            r(T) :- logs(topic: T).               | f:2:3: expected integer, found text
            r(1 + 0.5).                           | f:2:5: expected integer, found real
            r(T + 1) :- logs(topic: T).           | f:2:3: expected a number, found text
            r(1) :- logs(T, N, _), T < N.         | f:2:26: '<' does not apply to text and integer
            r(1) :- logs(size: N), 1 in N.        | f:2:26: 'in' does not apply to integer and integer
            r(1) :- not r(2).                     | f:2:13: r depends on itself through 'not r'
            r(N) :- previous r(N).                | f:2:18: r depends on itself through 'previous r'
            r(count()) :- r(_).                   | f:2:1: r depends on itself, so its rules cannot aggregate
            r(min(1), max(1)).                    | f:2:1: a rule has at most one aggregate
            logs("a", 1, 1).                      | f:2:1: this file does not declare logs
            relation logs(n: text).               | f:2:10: logs is a built-in relation
            relation r(n: text).                  | f:2:10: r is also declared at f:1:10
            relation s(n: text, n: text).         | f:2:21: the column n is declared twice
            relation s(n: int).                   | f:2:15: expected one of the types
            gauge s(n: text).                     | f:2:7: the last column of a gauge is its value
            relation s(n: text). r(1).            | f:2:10: no rule derives s
            """)
    void namesTheMistakeAndItsPlace(String text, String message) {
        assertThatThrownBy(() -> compile(text))
                .isInstanceOf(InvalidRulesException.class)
                .hasMessageStartingWith(message);
    }

    @Test
    void refusesWhatWouldOverflowTheStack() {
        assertThatThrownBy(() -> compile("r" + "(".repeat(100_000))).hasMessageContaining("at most 500 tokens");
        assertThatThrownBy(() -> compile("\"".repeat(100_000))).hasMessageContaining("at most 1000 characters");
    }

    @Test
    void aFileReadsTheRelationsOfOthersButDoesNotDeriveThem() {
        String first = "relation r(n: integer). r(1).";
        assertThat(new Program(Map.of("f", first, "g", "relation s(n: integer). s(N) :- r(N)."), INPUTS).declarations())
                .hasSize(2);
        assertThatThrownBy(() -> new Program(Map.of("f", first, "g", "r(2)."), INPUTS))
                .hasMessage("g:1:1: this file does not declare r");
    }

    @Test
    void asksOnlyForTheColumnsThatRulesRead() {
        assertThat(compile("r(N) :- logs(isr: I), logs(_, N, _), N in I.")
                        .inputs()
                        .get(0)
                        .columns())
                .containsExactly("size", "isr");
    }
}
