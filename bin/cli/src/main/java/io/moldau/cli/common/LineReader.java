package io.moldau.cli.common;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.config.file.TextFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads the lines of a stream as bytes, each as soon as it has arrived; the last line may lack its line end. Not for
 * several threads.
 */
public final class LineReader {

    private static final int BUFFER_BYTES = 1 << 16;
    private static final byte[] MARK = TextFile.MARK.getBytes(UTF_8);

    private final InputStream in;
    private final int maxBytes;
    private final boolean raw;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int next;
    private int limit;
    private boolean hasEnded;
    private long number;

    /** Whether the last line has ended at a CR, to which an LF may belong. */
    private boolean isAfterReturn;

    private @Nullable Charset utf16;

    /**
     * A reader of a stream, which the caller closes.
     *
     * @param maxBytes the limit for one line
     * @param raw whether a line keeps all bytes but its LF. Otherwise it also ends at CR or CRLF and loses a byte order mark,
     *     and UTF-16 becomes UTF-8
     */
    public LineReader(InputStream in, int maxBytes, boolean raw) {
        this.in = in;
        this.maxBytes = maxBytes;
        this.raw = raw;
    }

    /**
     * The next line without its line end, or null at the end of the input.
     *
     * @throws Failure if the line is too long, or is not in the UTF-16 of the lines before it
     */
    public byte @Nullable [] next() throws IOException {
        if (number++ == 0 && !raw) {
            findEncoding();
        }
        if (isAfterReturn) {
            skipLineFeed();
        }
        if (!hasMore()) {
            return null;
        }
        byte[] line = utf16 == null ? eightBitLine() : wideLine(utf16);
        if (raw) {
            return line;
        }
        int from = Arrays.equals(line, 0, Math.min(line.length, MARK.length), MARK, 0, MARK.length) ? MARK.length : 0;
        if (from == line.length && from > 0 && hasEnded) {
            return null; // an empty file with a mark
        }
        return from == 0 ? line : Arrays.copyOfRange(line, from, line.length);
    }

    private void skipLineFeed() throws IOException {
        isAfterReturn = false;
        byte[] feed = "\n".getBytes(utf16 == null ? UTF_8 : utf16);
        if (limit - next < feed.length) {
            System.arraycopy(buffer, next, buffer, 0, limit - next);
            limit -= next;
            next = 0;
        }
        if (arrives(next + feed.length - 1) && Arrays.equals(buffer, next, next + feed.length, feed, 0, feed.length)) {
            next += feed.length;
        }
    }

    /** The number of the line that {@link #next} has read last, from 1. */
    public long number() {
        return number;
    }

    /** Judges by a whole line. In eight-bit text it waits for no byte behind a line end, as a person may be typing. */
    private void findEncoding() throws IOException {
        int end = 0;
        while (arrives(end) && buffer[end] != '\n') {
            if (buffer[end] == '\r' && end > 0 && TextFile.utf16(buffer, limit) == null) {
                return;
            }
            end++;
        }
        boolean hasLineEnd = end < limit;
        Charset order = TextFile.utf16(buffer, limit);
        if (order != null && hasLineEnd) {
            // Fields that NUL separates look like UTF-16 too, but for their line end.
            int length = arrives(end | 1) ? limit & ~1 : end;
            String start = new String(buffer, 0, length, order);
            utf16 = start.startsWith(TextFile.MARK) || start.indexOf('\n') >= 0 || start.indexOf('\r') >= 0
                    ? order
                    : null;
        } else {
            utf16 = order;
        }
    }

    /** Waits for a byte of the first buffer; false if the input or the buffer ends before it. */
    private boolean arrives(int index) throws IOException {
        while (index >= limit && index < buffer.length && !hasEnded) {
            fill();
        }
        return index < limit;
    }

    private byte[] eightBitLine() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        while (hasMore()) {
            int end = next;
            while (end < limit && buffer[end] != '\n' && (raw || buffer[end] != '\r')) {
                end++;
            }
            line.write(buffer, next, end - next);
            checkSize(line);
            next = Math.min(end + 1, limit);
            if (end < limit) {
                isAfterReturn = buffer[end] == '\r';
                break;
            }
        }
        return line.toByteArray();
    }

    private byte[] wideLine(Charset order) throws IOException {
        boolean isLittleEndian = order.equals(UTF_16LE);
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        while (hasMore()) {
            int first = buffer[next++] & 0xff;
            if (!hasMore()) {
                throw notUtf16();
            }
            int second = buffer[next++] & 0xff;
            int unit = isLittleEndian ? second << 8 | first : first << 8 | second;
            if (unit == '\n' || unit == '\r') {
                isAfterReturn = unit == '\r';
                break;
            } else if (unit == 0) {
                throw notUtf16();
            }
            line.write(first);
            line.write(second);
            checkSize(line);
        }
        byte[] bytes = line.toByteArray();
        String text = new String(bytes, order);
        if (!Arrays.equals(text.getBytes(order), bytes) || (hasEnded && TextFile.startOfEightBitLine(bytes) >= 0)) {
            throw notUtf16();
        }
        return text.getBytes(UTF_8);
    }

    private Failure notUtf16() {
        return new Failure("line " + number + " is not in UTF-16, although the input begins so");
    }

    private void checkSize(ByteArrayOutputStream line) {
        if (line.size() > maxBytes) {
            throw new Failure("line " + number + " is longer than " + maxBytes + " bytes");
        }
    }

    private boolean hasMore() throws IOException {
        if (next == limit && !hasEnded) {
            next = 0;
            limit = 0;
            fill();
        }
        return next < limit;
    }

    private void fill() throws IOException {
        int count = in.read(buffer, limit, buffer.length - limit);
        hasEnded = count <= 0;
        limit += Math.max(0, count);
    }
}
