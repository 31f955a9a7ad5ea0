package io.moldau.broker.maintenance.scan;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.moldau.broker.pattern.PatternSyntax;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.record.ScanOption;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScanPatternTest {
    private static final String[] SYNTAX =
            "a a a b b B é É . \\. \\| \\\\ * + ? | ( ) (?i) [ ] [^ [ab] {0,2} {2} { ^ $ \\d \\b \\x61 \\Q \\E \\Q\\E"
                    .split(" ", -1);
    private static final String[] TEXT = "a a a b b A B é É . | \\ ] { 1".split(" ", -1);

    private static boolean finds(ScanPattern pattern, String text) {
        byte[] bytes = ("a" + text + "b").getBytes(UTF_8);
        return pattern.test(bytes, 1, bytes.length - 2);
    }

    private static String some(String[] parts, RandomGenerator random) {
        return random.ints(random.nextInt(7), 0, parts.length)
                .mapToObj(i -> parts[i])
                .collect(Collectors.joining());
    }

    /** More patterns with {@code -Dscan.patterns=200000}. */
    @Test
    void theSearchForTheLiteralChangesNoAnswer() {
        RandomGenerator random = new SplittableRandom(1);
        for (int i = 0; i < Integer.getInteger("scan.patterns", 2_000); i++) {
            String text = some(SYNTAX, random);
            Set<ScanOption> options = Stream.of(ScanOption.IGNORE_CASE, ScanOption.FIXED_STRING)
                    .filter(option -> random.nextInt(4) == 0)
                    .collect(Collectors.toSet());
            Pattern oracle;
            try {
                oracle = Pattern.compile(
                        options.contains(ScanOption.FIXED_STRING) ? Pattern.quote(text) : text,
                        options.contains(ScanOption.IGNORE_CASE) ? Pattern.CASE_INSENSITIVE : 0);
            } catch (PatternSyntaxException malformed) {
                continue;
            }
            ScanPattern pattern = new ScanPattern(text, ScanOption.encode(options));
            assertThat(Stream.generate(() -> some(TEXT, random))
                            .limit(20)
                            .filter(input -> finds(pattern, input)
                                    != oracle.matcher(input).find()))
                    .as("%s %s", text, options)
                    .isEmpty();
        }
    }

    @Test
    void onlyFieldsWithTheLiteralCostAnything() {
        ScanPattern pattern = new ScanPattern("\\d+ customer=4[0-9]\\b", (short) 0);
        assertThat(finds(pattern, "1 customer=52")).isFalse();
        assertThat(pattern.cost()).isZero();
        assertThat(finds(pattern, "1 customer=42")).isTrue();
    }

    @Test
    void aLongLiteralMatchesAsAWhole() {
        String start = "x".repeat(LiteralSearch.MAX_BYTES);
        ScanPattern pattern = new ScanPattern(start + "y", (short) 0);
        assertThat(finds(pattern, start + "z")).isFalse();
        assertThat(finds(pattern, start + "y")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(",
                "(a)\\1",
                "((a{1000}){1000}){1000}",
                "a{1000}\\Q\\E{1000}\\Q\\E{1000}",
                "((a{1000})\\Q\\E*){1000}",
                "a{1000}b{1000}c{1000}",
                "(?i)\u1c80",
                "(?i)[\\x{1000}-\\x{2000}]",
                "(?si:[a-\u4e00])"
            })
    void refusesWhatIsMalformedOrWouldExhaustTheCompiler(String pattern) {
        assertThatThrownBy(() -> new ScanPattern(pattern, (short) 0))
                .isInstanceOf(ApiException.class)
                .hasMessageStartingWith("the pattern ");
    }

    /** The answer depends on the Unicode version of the JDK. */
    @Test
    void everyLetterThatTheLibraryWouldFoldForeverIsRefused() throws ReflectiveOperationException {
        Method fold = Class.forName("com.google.re2j.Unicode").getDeclaredMethod("simpleFold", int.class);
        fold.setAccessible(true);
        for (int letter = 0; letter < 2 * Character.MIN_SUPPLEMENTARY_CODE_POINT; letter++) {
            int folded = (int) fold.invoke(null, letter);
            for (int i = 0; i < 10 && folded != letter; i++) {
                folded = (int) fold.invoke(null, folded);
            }
            if (folded != letter) {
                assertThat(PatternSyntax.mayFoldForever(Character.toString(letter), true))
                        .as("U+%X", letter)
                        .isTrue();
            }
        }
    }

    @Test
    void noInputMakesAPatternRunLong() {
        assertThat(finds(new ScanPattern("(a+)+$", (short) 0), "a".repeat(5_000) + "!"))
                .isFalse();
        assertThat(finds(new ScanPattern("(?i)k?в\\pL\\W!", (short) 0), "\u1c80в\u1c80\u1c80"))
                .isFalse();
        assertThatThrownBy(() -> finds(new ScanPattern(".{1000}", (short) 0), "a".repeat(1 << 20)))
                .hasMessageContaining("too complex");
    }
}
