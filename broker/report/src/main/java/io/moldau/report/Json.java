package io.moldau.report;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.io.SerializedString;
import java.io.IOException;
import java.io.PrintStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Prints and reads plain values as JSON: maps, lists, strings, numbers, booleans and null. Map entries keep their
 * order.
 */
public final class Json {

    private static final JsonFactory FACTORY =
            new JsonFactoryBuilder().characterEscapes(new ControlEscapes()).build();

    private Json() {}

    /** Also escapes what JSON allows in strings but a terminal interprets. */
    private static final class ControlEscapes extends CharacterEscapes {

        private static final long serialVersionUID = 1L;

        @Override
        public int[] getEscapeCodesForAscii() {
            int[] codes = standardAsciiEscapesForJSON();
            codes[0x7f] = ESCAPE_STANDARD;
            return codes;
        }

        @Override
        public @Nullable SerializableString getEscapeSequence(int character) {
            return character < 0x80 || !Untrusted.isControl(character)
                    ? null
                    : new SerializedString(String.format("\\u%04x", character));
        }
    }

    /** Prints one document on one line. */
    public static void print(Object value, PrintStream out) {
        write(value, new StreamWriter(out));
        out.println();
    }

    /** One document without a line end. */
    public static String text(Object value) {
        StringWriter text = new StringWriter();
        write(value, text);
        return text.toString();
    }

    private static void write(Object value, Writer out) {
        try (JsonGenerator generator = FACTORY.createGenerator(out)) {
            write(value, generator);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Streams a document, which may be large. Flushes nothing, as many documents may follow. */
    private static final class StreamWriter extends Writer {

        private final PrintStream out;

        StreamWriter(PrintStream out) {
            this.out = out;
        }

        @Override
        public void write(char[] text, int from, int count) {
            out.print(String.valueOf(text, from, count));
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }

    private static void write(@Nullable Object value, JsonGenerator generator) throws IOException {
        if (value instanceof Map<?, ?> map) {
            generator.writeStartObject();
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                generator.writeFieldName(entry.getKey().toString());
                write(entry.getValue(), generator);
            }
            generator.writeEndObject();
        } else if (value instanceof Iterable<?> elements
                && !(value instanceof Path)) { // a path contains paths without end
            generator.writeStartArray();
            for (Object element : elements) {
                write(element, generator);
            }
            generator.writeEndArray();
        } else if (value == null) {
            generator.writeNull();
        } else if (value instanceof Boolean flag) {
            generator.writeBoolean(flag);
        } else if (value instanceof Long || value instanceof Integer || value instanceof Short) {
            generator.writeNumber(((Number) value).longValue());
        } else if (value instanceof Double number) {
            generator.writeNumber(number);
        } else {
            generator.writeString(value.toString());
        }
    }

    /**
     * Reads one document: maps, lists, strings, numbers, booleans and null.
     *
     * @throws IOException if the text is not JSON; the message says where
     */
    public static @Nullable Object read(String text) throws IOException {
        try (JsonParser parser = FACTORY.createParser(text)) {
            parser.nextToken();
            return read(parser);
        }
    }

    /**
     * Like {@link #read(String)}, and passes over nothing.
     *
     * @throws IOException also if an object has a name twice, or more follows the document
     */
    public static @Nullable Object readStrictly(String text) throws IOException {
        try (JsonParser parser = FACTORY.createParser(text).enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)) {
            parser.nextToken();
            Object document = read(parser);
            if (parser.nextToken() != null) {
                throw new IOException("more follows the document");
            }
            return document;
        } catch (JsonProcessingException e) {
            String place = e.getLocation() == null
                    ? ""
                    : "line " + e.getLocation().getLineNr() + ", column "
                            + e.getLocation().getColumnNr() + ": ";
            throw new IOException(place + explain(e), e);
        }
    }

    /** The parser's message without its advice to programmers. */
    public static String explain(JsonProcessingException failure) {
        return failure.getOriginalMessage().replaceFirst("(?s)(:| \\()[^:(]*(\\[Source|Feature|`).*", "");
    }

    private static @Nullable Object read(JsonParser parser) throws IOException {
        JsonToken token = parser.currentToken();
        if (token == JsonToken.START_OBJECT) {
            Map<String, @Nullable Object> map = new LinkedHashMap<>();
            while (parser.nextToken() != JsonToken.END_OBJECT) {
                String name = parser.currentName();
                parser.nextToken();
                map.put(name, read(parser));
            }
            return map;
        } else if (token == JsonToken.START_ARRAY) {
            List<@Nullable Object> list = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                list.add(read(parser));
            }
            return list;
        } else if (token == JsonToken.VALUE_NUMBER_INT || token == JsonToken.VALUE_NUMBER_FLOAT) {
            return parser.getNumberValue();
        } else if (token == JsonToken.VALUE_TRUE || token == JsonToken.VALUE_FALSE) {
            return parser.getBooleanValue();
        }
        return token == null || token == JsonToken.VALUE_NULL ? null : parser.getText();
    }
}
