package io.moldau.config.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.regex.Pattern;

/** Reads files of properties as editors and shells save them: with a byte order mark, or in UTF-16. */
public final class PropertiesFile {

    private static final char BYTE_ORDER_MARK = '\uFEFF';

    private static final Pattern EIGHT_BIT_SETTING = Pattern.compile("[a-z.]{8} *=");

    private PropertiesFile() {}

    /**
     * The properties in a file.
     *
     * @param charset of a file that is not in UTF-16; it also applies behind the byte order mark of UTF-8
     * @throws IOException also if the file is no text or has a malformed escape; the message then says what to do
     */
    public static Properties read(Path file, Charset charset) throws IOException {
        String text = text(Files.readAllBytes(file), charset);
        if (text.indexOf(0) >= 0) {
            throw new IOException(
                    "it has NUL bytes, as UTF-32 and UTF-16 without a byte order mark have; save it as UTF-8");
        }
        // Files that were joined have the mark at the start of later lines as well.
        String mark = new String(String.valueOf(BYTE_ORDER_MARK).getBytes(UTF_8), charset);
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(text.replaceAll("(?m)^(" + BYTE_ORDER_MARK + "|" + mark + ")+", "")));
        } catch (IllegalArgumentException e) {
            throw new IOException("a \\u lacks its four hex digits; write a backslash as \\\\", e);
        }
        return properties;
    }

    private static String text(byte[] bytes, Charset otherwise) throws IOException {
        int first = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
        Charset charset =
                first == BYTE_ORDER_MARK || first == Character.reverseBytes(BYTE_ORDER_MARK) ? UTF_16 : otherwise;
        String text;
        try {
            text = charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            throw new IOException("it is not valid " + charset + "; save it as UTF-8", e);
        }
        // Eight-bit lines behind UTF-16, as `echo >>` leaves them, decode as one long word without ASCII.
        if (charset.equals(UTF_16)
                && EIGHT_BIT_SETTING.matcher(new String(bytes, ISO_8859_1)).find()) {
            throw new IOException("only a part of it is in UTF-16; save all of it as UTF-8");
        }
        return text;
    }
}
