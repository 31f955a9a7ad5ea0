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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {

    @TempDir
    Path directory;

    private Path file(byte[]... parts) throws IOException {
        Path file = Files.write(directory.resolve("saved"), new byte[0]);
        for (byte[] part : parts) {
            Files.write(file, part, StandardOpenOption.APPEND);
        }
        return file;
    }

    @ParameterizedTest
    @CsvSource({
        "UTF-8,false",
        "UTF-8,true",
        "UTF-16LE,false",
        "UTF-16LE,true",
        "UTF-16BE,false",
        "UTF-16BE,true",
        "windows-1252,false"
    })
    void eachEncodingGivesTheSameLines(String saved, boolean hasMark) throws IOException {
        Path file = file(((hasMark ? TextFile.MARK : "") + "gr\u00fcn\r\n5 \u20ac\r$1 \\\nend").getBytes(saved));

        assertThat(TextFile.read(file, 100).lines()).containsExactly("gr\u00fcn", "5 \u20ac", "$1 \\", "end");
    }

    @Test
    void aLineInLatin1SpoilsNoOther() throws IOException {
        Path file = file("f\u00fcr\n".getBytes(ISO_8859_1), (TextFile.MARK + "gr\u00fcn\n").getBytes(UTF_8));

        assertThat(TextFile.read(file, 100).lines()).containsExactly("f\u00fcr", "gr\u00fcn");
    }

    @Test
    void aLineInAnotherWidthIsRefusedWithItsNumber() throws IOException {
        Path behind = file("orders,0,1\n".getBytes(UTF_16), "orders,1,22\n".getBytes(UTF_8));
        assertThatThrownBy(() -> TextFile.read(behind, 100)).hasMessageStartingWith(behind + ", line 2: only a part");

        Path before = file("orders,0,1\n".getBytes(UTF_8), "orders,1,22\n".getBytes(UTF_16));
        assertThatThrownBy(() -> TextFile.read(before, 100)).hasMessageStartingWith(before + ", line 2: it has NUL");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-32", "X-UTF-32LE-BOM"})
    void utf32IsRefused(String saved) throws IOException {
        Path file = file("a=1\n".getBytes(saved));

        assertThatThrownBy(() -> TextFile.read(file, 100)).hasMessageContainingAll("UTF-32", "save it as UTF-8");
    }

    @Test
    void whatIsLongerThanTheLimitIsRefused() throws IOException {
        Path file = file("12345".getBytes(UTF_8));

        assertThat(TextFile.read(file, 5)).isEqualTo("12345");
        assertThatThrownBy(() -> TextFile.read(file, 4)).hasMessageStartingWith(file + " has more than 4 bytes");
        assertThatThrownBy(() -> TextFile.read(Path.of("/dev/zero"), 4)).hasMessageContaining("more than 4 bytes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void aMarkHidesNoSectionOfAJaasFile(String saved) throws IOException {
        Path file = file((TextFile.MARK + "Client {\r\n a.B required password=\"gr\u00fcn\";\r\n};").getBytes(saved));

        assertThat(JaasFile.read(file)
                        .getAppConfigurationEntry("Client")[0]
                        .getOptions()
                        .get("password"))
                .isEqualTo("gr\u00fcn");
    }

    @Test
    void aMistakeInAJaasFileHasItsLineAndQuotesNothing() throws IOException {
        Path file = file("Client {\n a.B required\n password=\"a\"secret\";\n};".getBytes(UTF_8));

        assertThatThrownBy(() -> JaasFile.read(file))
                .hasMessage(file + " is not a readable JAAS file: syntax error in line 3");
    }
}
