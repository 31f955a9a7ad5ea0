package io.moldau.config.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No encoding of a file hides one of its keys. */
class PropertiesFileTest {

    private static final String MARK = "\uFEFF";
    private static final String FIRST = "authorizer.class.name=a\r\n";
    private static final String SECOND = "ssl.client.auth=required\r\n";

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
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aByteOrderMarkIsNoPartOfAKey(String saved) throws IOException {
        Path joined = file((MARK + FIRST).getBytes(saved), (MARK + SECOND).getBytes(saved));
        Map<String, String> both = Map.of("authorizer.class.name", "a", "ssl.client.auth", "required");

        assertThat(PropertiesFile.read(joined, ISO_8859_1)).isEqualTo(both);
        assertThat(ClientFile.read(joined)).isEqualTo(both);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32", "X-UTF-32LE-BOM"})
    void anEncodingThatCannotBeToldIsRefused(String saved) throws IOException {
        Path file = file(FIRST.getBytes(saved));

        assertThatThrownBy(() -> PropertiesFile.read(file, ISO_8859_1)).hasMessageContaining("save it as UTF-8");
    }

    @Test
    void aLineInAnotherEncodingIsRefused() throws IOException {
        Path behind = file(FIRST.getBytes(UTF_16), SECOND.getBytes(UTF_8));
        assertThatThrownBy(() -> PropertiesFile.read(behind, ISO_8859_1)).hasMessageContaining("only a part");

        Path before = file(FIRST.getBytes(UTF_8), SECOND.getBytes(UTF_16));
        assertThatThrownBy(() -> PropertiesFile.read(before, ISO_8859_1)).hasMessageContaining("UTF-16");
    }

    @Test
    void aMarkChangesNoValueThatKafkaReads() throws IOException {
        Path file = file((MARK + "a=1\npassword=gr\u00fcn").getBytes(UTF_8));

        assertThat(PropertiesFile.read(file, ISO_8859_1)).containsEntry("password", "gr\u00c3\u00bcn");
    }
}
