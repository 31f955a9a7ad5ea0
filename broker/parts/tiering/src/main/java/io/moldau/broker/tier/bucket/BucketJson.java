package io.moldau.broker.tier.bucket;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The objects that describe a bucket: records as JSON, each with a field {@code version}. The last field, {@code
 * checksum}, is the CRC-32C of the bytes before it; objects of release 0.7.0 lack it. Any thread.
 */
public final class BucketJson {
    private static final String CHECKSUM = "checksum";

    private static final ObjectMapper JSON = new ObjectMapper()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(
                    DeserializationFeature.FAIL_ON_TRAILING_TOKENS,
                    DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                    DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES,
                    DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES);

    private static final int END_BYTES = end(new byte[0], 0).length;

    /** Changes a field that is {@link Added}. */
    private interface AddedField {
        void visit(ObjectNode parent, String name, String absent) throws IOException;
    }

    /** The fields of each record that are {@link Added}, or may contain such a field: reflection is slow. */
    private static final ClassValue<List<RecordComponent>> FIELDS = new ClassValue<>() {
        @Override
        protected List<RecordComponent> computeValue(Class<?> type) {
            return !type.isRecord()
                    ? List.of()
                    : Arrays.stream(type.getRecordComponents())
                            .filter(field -> field.isAnnotationPresent(Added.class)
                                    || field.getType().isRecord()
                                    || field.getType() == List.class)
                            .toList();
        }
    };

    private BucketJson() {}

    public static byte[] write(Record value) {
        try {
            JsonNode tree = JSON.valueToTree(value);
            eachAdded(tree, value.getClass(), (parent, name, absent) -> {
                if (parent.path(name).toString().equals(absent)) {
                    parent.remove(name);
                }
            });
            byte[] fields = JSON.writeValueAsBytes(tree);
            int length = fields.length - 1;
            byte[] all = Arrays.copyOf(fields, length + END_BYTES);
            System.arraycopy(end(fields, length), 0, all, length, END_BYTES);
            return all;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What follows the fields of an object. */
    private static byte[] end(byte[] fields, int length) {
        var crc = new CRC32C();
        crc.update(fields, 0, length);
        return (",\"" + CHECKSUM + "\":\"" + HexFormat.of().toHexDigits((int) crc.getValue()) + "\"}")
                .getBytes(ISO_8859_1);
    }

    private static boolean hasRightEnd(byte[] bytes) {
        int length = bytes.length - END_BYTES;
        return length >= 0 && Arrays.equals(end(bytes, length), 0, END_BYTES, bytes, length, bytes.length);
    }

    /**
     * Parses an object.
     *
     * @param key names the object in an error
     * @throws UncheckedIOException if it has another version; with a {@link DamagedObjectException} if it is malformed
     *     or has a wrong checksum
     */
    public static <T extends Record> T read(String key, byte[] bytes, Class<T> type, int version) {
        try {
            JsonNode tree = JSON.readTree(bytes);
            if (tree.has(CHECKSUM) && !hasRightEnd(bytes)) {
                throw new IOException("its checksum is wrong");
            }
            int found = tree.required("version").asInt(-1);
            if (found != version) {
                throw new UncheckedIOException(new IOException(
                        key + " cannot be read: it has version " + found + ", and this release knows " + version));
            }
            eachAdded(tree, type, (parent, name, absent) -> {
                if (!parent.has(name)) {
                    parent.set(name, JSON.readTree(absent));
                }
            });
            return JSON.treeToValue(tree, type);
        } catch (IOException | IllegalArgumentException e) {
            String reason = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
            throw new UncheckedIOException(new DamagedObjectException(key, reason));
        }
    }

    private static void eachAdded(JsonNode node, Type type, AddedField action) throws IOException {
        if (type instanceof ParameterizedType list && list.getRawType() == List.class) {
            for (JsonNode element : node) {
                eachAdded(element, list.getActualTypeArguments()[0], action);
            }
        } else if (type instanceof Class<?> record && node instanceof ObjectNode object) {
            for (RecordComponent field : FIELDS.get(record)) {
                Added added = field.getAnnotation(Added.class);
                if (added != null) {
                    action.visit(object, field.getName(), added.value());
                }
                eachAdded(object.path(field.getName()), field.getGenericType(), action);
            }
        }
    }
}
