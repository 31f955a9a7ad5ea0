package io.moldau.cli.common;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LineReaderTest {

    @Test
    void theLastLineNeedsNoEnd() throws IOException {
        assertThat(lines("a\n\nb")).containsExactly("a", "", "b");
        assertThat(lines("a\n\n")).containsExactly("a", "");
        assertThat(lines("")).isEmpty();
        assertThat(lines("\uFEFF")).isEmpty();
    }

    @Test
    void aLineMayBeLongerThanTheBuffer() throws IOException {
        String longLine = "x".repeat(200_000);

        assertThat(lines("a\n" + longLine + "\nb\n")).containsExactly("a", longLine, "b");
    }

    @Test
    void aLineBeyondTheBoundIsRefused() {
        LineReader reader = new LineReader(new ByteArrayInputStream(new byte[100_001]), 100_000, false);

        assertThatThrownBy(reader::next).isInstanceOf(Failure.class).hasMessage("line 1 is longer than 100000 bytes");
    }

    @ParameterizedTest
    @CsvSource({"UTF-8,false", "UTF-8,true", "UTF-16LE,false", "UTF-16LE,true", "UTF-16BE,false", "UTF-16BE,true"})
    void eachEncodingGivesTheSameLinesHoweverItArrives(String saved, boolean hasMark) throws IOException {
        // In UTF-16, U+010A has the byte of a line end.
        byte[] bytes = ((hasMark ? "\uFEFF" : "") + "alice:1\r\n\r\n\u010a\ud83d\ude00\r\n").getBytes(saved);

        assertThat(lines(new ByteArrayInputStream(bytes))).containsExactly("alice:1", "", "\u010a\ud83d\ude00");
        assertThat(lines(byteByByte(bytes))).containsExactly("alice:1", "", "\u010a\ud83d\ude00");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a\n", "a\r"})
    void aShortLineWaitsForNoOther(String line) throws IOException {
        InputStream typed = new SequenceInputStream(new ByteArrayInputStream(line.getBytes(UTF_8)), new InputStream() {
            @Override
            public int read() throws IOException {
                throw new IOException("would block");
            }

            @Override
            public int read(byte[] into, int from, int count) throws IOException {
                return read();
            }
        });

        assertThat(new LineReader(typed, 10, false).next()).isEqualTo("a".getBytes(UTF_8));
    }

    @Test
    void binaryLinesKeepTheirBytes() throws IOException {
        byte[] framed = "\0\0\0\0\7a\0b\u00ff".getBytes(ISO_8859_1);
        byte[] likeText = "\u00ff\u00fea\0\r".getBytes(ISO_8859_1);

        assertThat(new LineReader(new ByteArrayInputStream(framed), 10, false).next())
                .isEqualTo(framed);
        assertThat(new LineReader(new ByteArrayInputStream(likeText), 10, true).next())
                .isEqualTo(likeText);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1\0a\0\n2\0b\0\n", "a\0b\0c\nd\0e\0f\n", "\0A\0B\0\0\0\1\n", "\0A\0B\0C\0D\n\0E\n"})
    void zeroBytesBetweenLettersAreNotUtf16WithoutItsLineEnd(String text) throws IOException {
        byte[] bytes = text.getBytes(UTF_8);

        assertThat(lines(text)).isEqualTo(text.lines().toList());
        assertThat(lines(byteByByte(bytes))).isEqualTo(text.lines().toList());
    }

    @Test
    void eightBitsBehindUtf16AreRefused() {
        InputStream joined = new SequenceInputStream(
                new ByteArrayInputStream("a\n".getBytes(UTF_16)), new ByteArrayInputStream("bob:2\n".getBytes(UTF_8)));

        assertThatThrownBy(() -> lines(joined)).hasMessageStartingWith("line 2 is not in UTF-16");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16", "UTF-16LE", "UTF-16BE"})
    void aCarriageReturnEndsALine(String saved) throws IOException {
        for (String text : List.of("alice:1\rb:2\rc:3\r", "alice:1\r\rb\r\n\nc\n\rd", "alice:1\r\r\n")) {
            byte[] bytes = text.getBytes(saved);

            assertThat(lines(new ByteArrayInputStream(bytes)))
                    .isEqualTo(text.lines().toList());
            assertThat(lines(byteByByte(bytes))).isEqualTo(text.lines().toList());
        }
    }

    private static InputStream byteByByte(byte[] bytes) {
        return new ByteArrayInputStream(bytes) {
            @Override
            public synchronized int read(byte[] into, int from, int count) {
                return super.read(into, from, 1);
            }
        };
    }

    private static List<String> lines(String text) throws IOException {
        return lines(new ByteArrayInputStream(text.getBytes(UTF_8)));
    }

    private static List<String> lines(InputStream in) throws IOException {
        LineReader reader = new LineReader(in, 1 << 20, false);
        List<String> lines = new ArrayList<>();
        for (byte[] line = reader.next(); line != null; line = reader.next()) {
            lines.add(new String(line, UTF_8));
        }
        return lines;
    }
}
