package io.moldau.config.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.config.ConfigException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads text as editors, shells and spreadsheets save it: in UTF-8, UTF-16 or Latin-1, with or without a byte order
 * mark. Every failure is a {@link ConfigException} that names the file and the cause, and quotes none of the content.
 */
public final class TextFile {

    /** The byte order mark. */
    public static final String MARK = "\uFEFF";

    /** The mark of UTF-8 in a text that has a character for each byte. */
    static final String EIGHT_BIT_MARK = new String(MARK.getBytes(UTF_8), ISO_8859_1);

    /** Files that were joined have the mark at the start of later lines as well. */
    private static final Pattern MARKS = Pattern.compile("(?<![^\r\n])(?:" + MARK + "|" + EIGHT_BIT_MARK + ")++");

    private static final Pattern LINE = Pattern.compile("[^\r\n]++");

    /** As UTF-16, such a line would decode as one long word without ASCII. */
    private static final Pattern EIGHT_BIT_LINE = Pattern.compile("[a-z.]{8} *=|[ -~]{5}\r?\n\\z");

    private static final int SAMPLE_BYTES = 64;

    private TextFile() {}

    /**
     * The text in a file or a pipe, without byte order marks, and with the line ends that it has.
     *
     * @throws ConfigException if it cannot be read, has more than {@code maxBytes}, or is no text
     */
    public static String read(Path file, int maxBytes) {
        return withoutNul(file, decode(file.toString(), bytes(file, maxBytes)));
    }

    /**
     * The content of a file or a pipe.
     *
     * @throws ConfigException if it cannot be read, or has more than {@code maxBytes}
     */
    public static byte[] bytes(Path file, int maxBytes) {
        try (InputStream in = Files.newInputStream(file)) {
            // A pipe or a device has the size 0, and may never end.
            if (Files.size(file) <= maxBytes) {
                byte[] bytes = in.readNBytes(maxBytes);
                if (bytes.length < maxBytes || in.read() < 0) {
                    return bytes;
                }
            }
            throw new ConfigException(file + " has more than " + maxBytes + " bytes, the limit for such a file");
        } catch (NoSuchFileException e) {
            throw new ConfigException("there is no file " + file, e);
        } catch (AccessDeniedException e) {
            throw new ConfigException("cannot read " + file + ": permission denied", e);
        } catch (IOException e) {
            throw new ConfigException("cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    /**
     * The text in some bytes, without byte order marks. It may have NUL characters.
     *
     * @param source names the bytes in a failure
     * @throws ConfigException if only a part of them is in UTF-16
     */
    public static String decode(String source, byte[] bytes) {
        Charset wide = utf16(bytes, bytes.length);
        if (wide != null) {
            return withoutMarks(decodeWide(source, bytes, wide));
        }
        String eightBit = withoutMarks(new String(bytes, ISO_8859_1));
        String whole = utf8(eightBit.getBytes(ISO_8859_1));
        return whole != null
                ? whole
                : LINE.matcher(eightBit).replaceAll(line -> Matcher.quoteReplacement(letters(line.group())));
    }

    /** The byte order of UTF-16 if the first {@code length} bytes of a text show that encoding, otherwise null. */
    public static @Nullable Charset utf16(byte[] start, int length) {
        for (Charset order : List.of(UTF_16LE, UTF_16BE)) {
            String sample = new String(start, 0, Math.min(length, SAMPLE_BYTES) & ~1, order);
            long ascii = sample.chars()
                    .filter(c -> (c >= ' ' && c <= '~') || c == '\t' || c == '\r' || c == '\n')
                    .count();
            // Each ASCII character has a zero byte, which no eight-bit text has; binary data has others.
            boolean isText = ascii >= 2 && ascii * 2 > sample.length() && sample.indexOf(0) < 0;
            if (sample.startsWith(MARK) || (isText && sample.charAt(0) <= 0xff)) {
                return order;
            }
        }
        return null;
    }

    /** Where bytes that should be UTF-16 have a line of eight-bit text, as {@code echo >>} appends it; or -1. */
    public static int startOfEightBitLine(byte[] bytes) {
        Matcher line = EIGHT_BIT_LINE.matcher(new String(bytes, ISO_8859_1));
        return line.find() ? line.start() : -1;
    }

    /** The text in some bytes if they are UTF-8, otherwise null. */
    public static @Nullable String utf8(byte[] bytes) {
        CharBuffer text = CharBuffer.allocate(bytes.length);
        return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes), text, true).isError()
                ? null
                : text.flip().toString();
    }

    /** A place in a file for a message, such as {@code plan.csv, line 3}. The first line has the number 1. */
    public static String place(Object file, long line) {
        return file + ", line " + line;
    }

    /** The letters of a line that has a character for each byte. What Windows calls Latin-1 has some more of them. */
    static String letters(String eightBit) {
        byte[] bytes = eightBit.getBytes(ISO_8859_1);
        String text = utf8(bytes);
        return text != null ? text : new String(bytes, Charset.forName("windows-1252"));
    }

    static String withoutMarks(String text) {
        return MARKS.matcher(text).replaceAll("");
    }

    static String withoutNul(Path file, String text) {
        int at = text.indexOf(0);
        if (at >= 0) {
            throw new ConfigException(place(file, lineAtEnd(text.substring(0, at)))
                    + ": it has NUL bytes, so it is no text, or is in UTF-32, or in UTF-16 only in part;"
                    + " save it as UTF-8");
        }
        return text;
    }

    private static String decodeWide(String source, byte[] bytes, Charset order) {
        CharBuffer text = CharBuffer.allocate(bytes.length / 2);
        ByteBuffer in = ByteBuffer.wrap(bytes);
        int eightBit = startOfEightBitLine(bytes);
        if (eightBit >= 0) {
            in.limit(eightBit);
        }
        if (order.newDecoder().decode(in, text, true).isError() || eightBit >= 0) {
            throw new ConfigException(place(source, lineAtEnd(text.flip().toString()))
                    + ": only a part of the text is in UTF-16; save it as UTF-8");
        }
        return text.flip().toString();
    }

    private static long lineAtEnd(String text) {
        return (text + ".").lines().count();
    }
}
