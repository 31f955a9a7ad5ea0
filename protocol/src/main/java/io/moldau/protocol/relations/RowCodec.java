package io.moldau.protocol.relations;

import io.moldau.broker.relations.Row;
import io.moldau.protocol.wire.InvalidFrameException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Turns rows into bytes and back. The bytes hold the numbers of rows and columns, then each value behind a tag. A
 * text that repeats is written once, so that the decoded rows share it. Stateless.
 */
public final class RowCodec {
    private static final byte NULL = 0;
    private static final byte FALSE = 1;
    private static final byte TRUE = 2;
    private static final byte INT16 = 3;
    private static final byte INT64 = 4;
    private static final byte FLOAT64 = 5;
    private static final byte NEW_TEXT = 6;
    private static final byte EARLIER_TEXT = 7;
    private static final byte INT32_ARRAY = 8;

    private RowCodec() {}

    /** Encodes rows of equal size. */
    public static byte[] encode(List<Row> rows) {
        Output out = new Output();
        out.room(2 * Integer.BYTES)
                .putInt(rows.size())
                .putInt(rows.isEmpty() ? 0 : rows.get(0).size());
        Map<String, Integer> texts = new HashMap<>();
        for (Row row : rows) {
            // A row without columns still takes a byte, so that the size of the bytes bounds the number of rows.
            out.tag(NULL, 0);
            for (int column = 0; column < row.size(); column++) {
                write(row.get(column), texts, out);
            }
        }
        return Arrays.copyOf(out.buffer.array(), out.buffer.position());
    }

    private static void write(@Nullable Object value, Map<String, Integer> texts, Output out) {
        if (value == null) {
            out.tag(NULL, 0);
        } else if (value instanceof Long number) {
            if (number == number.shortValue()) {
                out.tag(INT16, Short.BYTES).putShort(number.shortValue());
            } else {
                out.tag(INT64, Long.BYTES).putLong(number);
            }
        } else if (value instanceof String text) {
            Integer earlier = texts.get(text);
            if (earlier == null) {
                texts.put(text, texts.size());
                byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
                out.tag(NEW_TEXT, Integer.BYTES + bytes.length)
                        .putInt(bytes.length)
                        .put(bytes);
            } else {
                out.tag(EARLIER_TEXT, Integer.BYTES).putInt(earlier);
            }
        } else if (value instanceof Boolean truth) {
            out.tag(truth ? TRUE : FALSE, 0);
        } else if (value instanceof Double number) {
            out.tag(FLOAT64, Double.BYTES).putDouble(number);
        } else {
            List<?> list = (List<?>) value;
            ByteBuffer elements =
                    out.tag(INT32_ARRAY, Integer.BYTES * (1 + list.size())).putInt(list.size());
            list.forEach(element -> elements.putInt((Integer) element));
        }
    }

    /** A buffer that grows. Netty's would make the query worker load Netty and a logger. */
    private static final class Output {
        private ByteBuffer buffer = ByteBuffer.allocate(0);

        ByteBuffer tag(byte tag, int valueBytes) {
            return room(1 + valueBytes).put(tag);
        }

        ByteBuffer room(int bytes) {
            if (buffer.remaining() < bytes) {
                buffer = ByteBuffer.allocate(2 * buffer.position() + bytes).put(buffer.flip());
            }
            return buffer;
        }
    }

    /**
     * Decodes rows.
     *
     * @throws InvalidFrameException if the bytes are not those of {@link #encode}
     */
    public static List<Row> decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            int count = count(in);
            int columns = count(in);
            List<String> texts = new ArrayList<>();
            List<Row> rows = new ArrayList<>(count);
            while (rows.size() < count) {
                in.get();
                @Nullable Object[] values = new Object[columns];
                for (int column = 0; column < columns; column++) {
                    values[column] = read(in, texts);
                }
                rows.add(Row.of(values));
            }
            return rows;
        } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
            throw malformed();
        }
    }

    private static @Nullable Object read(ByteBuffer in, List<String> texts) {
        return switch (in.get()) {
            case NULL -> null;
            case FALSE -> false;
            case TRUE -> true;
            case INT16 -> (long) in.getShort();
            case INT64 -> in.getLong();
            case FLOAT64 -> in.getDouble();
            case EARLIER_TEXT -> texts.get(in.getInt());
            case NEW_TEXT -> {
                byte[] bytes = new byte[count(in)];
                in.get(bytes);
                String text = new String(bytes, StandardCharsets.UTF_8);
                texts.add(text);
                yield text;
            }
            case INT32_ARRAY -> {
                Integer[] elements = new Integer[count(in)];
                Arrays.setAll(elements, index -> in.getInt());
                yield List.of(elements);
            }
            default -> throw malformed();
        };
    }

    private static int count(ByteBuffer in) {
        int count = in.getInt();
        if (count < 0 || count > in.remaining()) {
            throw malformed();
        }
        return count;
    }

    private static InvalidFrameException malformed() {
        return new InvalidFrameException("the rows are malformed");
    }
}
