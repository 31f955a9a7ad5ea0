package io.moldau.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UntrustedTest {

    @Test
    void controlCharactersAreShown() {
        assertThat(Untrusted.visible("a\n\u001b[2J\t\u009b\u007fä\\n $"))
                .isEqualTo("a\\n\\x1b[2J\\t\\u009b\\x7fä\\n $");
    }

    @Test
    void marksThatReorderOrHideTextAreShown() {
        String marks = Character.toString(0x202e) + Character.toString(0x2066) + Character.toString(0x200b);
        String joined = "a" + Character.toString(0x200d) + "b";

        assertThat(Untrusted.visibleText(marks + joined)).isEqualTo("\\u202e\\u2066\\u200b" + joined);
        assertThat(Json.text(marks)).isEqualTo("\"\\u202e\\u2066\\u200b\"");
    }

    @Test
    void jsonHasNoControlCharactersEither() {
        String text = "\u001b[2J\u007f\u0080\u009b\u009fä \u00a0€";

        assertThat(Json.text(Map.of(text, text)))
                .isEqualTo(
                        "{'T':'T'}".replace('\'', '"').replace("T", "\\u001B[2J\\u007F\\u0080\\u009b\\u009fä \u00a0€"));
    }

    @Test
    void onlyWhatNeedsQuotesHasThem() {
        assertThat(Untrusted.word("billing-2.eu")).isEqualTo("billing-2.eu");
        assertThat(Untrusted.word("x; touch /tmp/pwned #")).isEqualTo("'x; touch /tmp/pwned #'");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "x; echo y #", "it's", "$(echo y)`echo z`", "~", "*", "ä\\n\n'\u001b[2J\\", "!!", "a=b"})
    void aShellReadsTheSameText(String text) throws IOException, InterruptedException {
        // Without a locale, the JVM passes only ASCII in an argument.
        Process bash = new ProcessBuilder("bash").start();
        try (var script = bash.outputWriter(StandardCharsets.UTF_8)) {
            script.write("printf %s " + Untrusted.word(text));
        }

        assertThat(new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEqualTo(text);
        assertThat(bash.waitFor()).isZero();
    }
}
