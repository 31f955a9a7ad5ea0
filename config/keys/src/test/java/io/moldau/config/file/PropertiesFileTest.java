package io.moldau.config.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No encoding of a file hides one of its keys, or changes what a password means to Kafka. */
class PropertiesFileTest {

    private static final String FIRST = "authorizer.class.name=a\r\n";
    private static final String SECOND = "ssl.client.auth=required\r\n";

    private final List<String> warnings = new ArrayList<>();

    @TempDir
    Path directory;

    private Path file(byte[]... parts) throws IOException {
        Path file = Files.write(directory.resolve("server.properties"), new byte[0]);
        for (byte[] part : parts) {
            Files.write(file, part, StandardOpenOption.APPEND);
        }
        return file;
    }

    @ParameterizedTest
    @CsvSource({"UTF-8,true", "UTF-16LE,true", "UTF-16BE,true", "UTF-16LE,false", "UTF-16BE,false"})
    void noEncodingHidesAKey(String saved, boolean hasMark) throws IOException {
        String mark = hasMark ? TextFile.MARK : "";
        Path joined = file((mark + FIRST).getBytes(saved), (mark + SECOND).getBytes(saved));
        Map<String, String> both = Map.of("authorizer.class.name", "a", "ssl.client.auth", "required");

        assertThat(PropertiesFile.ofBroker(joined, warnings::add)).isEqualTo(both);
        assertThat(ClientFile.asWritten(joined, warnings::add)).isEqualTo(both);
        assertThat(warnings).isEmpty();
    }

    @Test
    void aLineInAnotherEncodingIsRefused() throws IOException {
        Path behind = file(FIRST.getBytes(UTF_16), SECOND.getBytes(UTF_8));
        assertThatThrownBy(() -> PropertiesFile.ofBroker(behind, warnings::add)).hasMessageContaining("only a part");

        Path before = file(FIRST.getBytes(UTF_8), SECOND.getBytes(UTF_16));
        assertThatThrownBy(() -> PropertiesFile.ofBroker(before, warnings::add)).hasMessageContaining("UTF-16");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sasl.jaas.config", "ssl.key.password"})
    void aPasswordInUtf8IsReadAsKafkaReadsIt(String key) throws IOException {
        Path file = file((TextFile.MARK + "a=1\n" + key + "=\\\n  gr\u00fcn").getBytes(UTF_8));

        assertThat(PropertiesFile.ofBroker(file, warnings::add)).containsEntry(key, "gr\u00c3\u00bcn");
        assertThat(ClientFile.asWritten(file, warnings::add)).containsEntry(key, "gr\u00c3\u00bcn");
        assertThat(warnings)
                .hasSize(2)
                .allMatch(warning -> warning.startsWith(file + ", line 2: " + key) && !warning.contains("gr\u00fcn"));
    }

    @ParameterizedTest
    @CsvSource({"ISO-8859-1,gr\u00fcn", "UTF-16,gr\u00fcn", "UTF-8,gr\\u00fcn"})
    void anyOtherPasswordHasItsLetters(String saved, String written) throws IOException {
        Path file = file(("# f\u00fcr\nssl.key.password=" + written).getBytes(saved));

        assertThat(PropertiesFile.ofBroker(file, warnings::add)).containsEntry("ssl.key.password", "gr\u00fcn");
        assertThat(ClientFile.asWritten(file, warnings::add)).containsEntry("ssl.key.password", "gr\u00fcn");
        assertThat(warnings).isEmpty();
    }

    @Test
    void aPathOfAClientHasItsLettersAndThatOfABrokerStaysKafkas() throws IOException {
        Path file = file("# f\u00fcr\n".getBytes(ISO_8859_1), "path=/j\u00f6rg".getBytes(UTF_8));

        assertThat(ClientFile.asWritten(file, warnings::add)).containsEntry("path", "/j\u00f6rg");
        assertThat(warnings).isEmpty();
        assertThat(PropertiesFile.ofBroker(file, warnings::add)).containsEntry("path", "/j\u00c3\u00b6rg");
    }

    @Test
    void aKeyGivenTwiceHasAWarningWithBothLines() throws IOException {
        Path file = file("# a=0\na=1,\\\n  2\n\na = 3\n".getBytes(UTF_8));

        assertThat(ClientFile.asWritten(file, warnings::add)).isEqualTo(Map.of("a", "3"));
        assertThat(warnings).containsExactly(file + ", line 5: a is also set in line 2; the later one counts");
    }

    @Test
    void aPathOfWindowsHasItsLine() throws IOException {
        Path file = file("a=1\nlog.dirs=C:\\users\n".getBytes(UTF_8));

        assertThatThrownBy(() -> PropertiesFile.ofBroker(file, warnings::add))
                .hasMessageStartingWith(file + ", line 2: a \\u lacks");
    }

    @Test
    void aBrokerReadsAnySyntaxAsTheJdkDoes() throws IOException {
        Random random = new Random(1);
        String alphabet = "ab=: \t\\\\#!\n\n\r\u00c3\u00bc\u0085";
        for (int run = 0; run < 2_000; run++) {
            byte[] bytes = new byte[20];
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] = (byte) alphabet.charAt(random.nextInt(alphabet.length()));
            }
            Properties expected = new Properties();
            bytes[bytes.length - 1] = 'a';
            expected.load(new ByteArrayInputStream(bytes));

            assertThat(PropertiesFile.ofBroker(file(bytes), warnings::add))
                    .as(new String(bytes, ISO_8859_1).replace("\r", "<CR>").replace("\n", "<LF>"))
                    .isEqualTo(expected);
        }
    }
}
