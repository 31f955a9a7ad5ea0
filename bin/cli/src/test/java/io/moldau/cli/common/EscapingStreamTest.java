package io.moldau.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Test;

class EscapingStreamTest {

    private static final String NAME = "a\u001b]0;b\u0007\r";

    @Test
    void noTextDrivesATerminal() {
        String shown = "a\\x1b]0;b\\x07\\r";
        assertThat(printed(true)).isEqualTo(shown + "\n[" + shown + "]\t" + shown + "\u001b[31mred\u001b[0m");
    }

    @Test
    void aPipeGetsTheExactText() {
        assertThat(printed(false)).isEqualTo(NAME + "\n[" + NAME + "]\t" + NAME + "\u001b[31mred\u001b[0m");
    }

    private static String printed(boolean isTerminal) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (PrintStream out = new StandardOutput(bytes, isTerminal)) {
            out.println(NAME);
            out.print(List.of(NAME));
            out.printf("\t%s", NAME);
            out.print("\u001b[31mred\u001b[0m");
        }
        return bytes.toString(UTF_8);
    }
}
