package io.moldau.broker.tier.bucket;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;

/** The objects that describe a bucket: records as JSON, each with a field {@code version}. Any thread. */
public final class BucketJson {
    private static final ObjectMapper JSON = new ObjectMapper()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(
                    DeserializationFeature.FAIL_ON_TRAILING_TOKENS,
                    DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                    DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES,
                    DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES);

    private BucketJson() {}

    public static byte[] write(Record value) {
        try {
            return JSON.writeValueAsBytes(value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Parses an object.
     *
     * @param key names the object in an error
     * @throws UncheckedIOException if it is malformed, or has another version
     */
    public static <T extends Record> T read(String key, byte[] bytes, Class<T> type, int version) {
        try {
            JsonNode tree = JSON.readTree(bytes);
            int found = tree.path("version").asInt(-1);
            if (found != version) {
                throw new IOException("it has version " + found + ", and this release knows " + version);
            }
            return JSON.treeToValue(tree, type);
        } catch (IOException e) {
            String reason = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
            throw new UncheckedIOException(new IOException(key + " cannot be read: " + reason, e));
        }
    }
}
