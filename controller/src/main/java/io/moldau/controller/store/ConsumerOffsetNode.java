package io.moldau.controller.store;

import io.moldau.protocol.api.TopicPartition;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** {@code /consumers/<group>/offsets/<topic>/<partition>}: a committed offset of Kafka 0.8, as a decimal number. */
public final class ConsumerOffsetNode {

    /** Bounds the depth of a path, and the listing of all groups. */
    private static final int MAX_GROUP_LENGTH = 255;

    private ConsumerOffsetNode() {}

    /** Whether the store can hold offsets of this group. As in Kafka, each slash in its id adds a level of nodes. */
    public static boolean isStorable(String group) {
        return group.length() <= MAX_GROUP_LENGTH
                && Stream.of(group.split("/", -1)).allMatch(StorePaths::isValidName);
    }

    /** The path for a group that {@link #isStorable}. */
    public static String path(String group, TopicPartition partition) {
        return StorePaths.CONSUMERS + "/" + group + "/offsets/" + partition.topic() + "/" + partition.partition();
    }

    public static byte[] encode(long offset) {
        return Long.toString(offset).getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * The offset; empty for a node without data.
     *
     * @throws MalformedNodeException if the data is no number
     */
    public static OptionalLong decode(byte[] data) {
        try {
            return data.length == 0
                    ? OptionalLong.empty()
                    : OptionalLong.of(Long.parseLong(new String(data, StandardCharsets.US_ASCII)));
        } catch (NumberFormatException e) {
            throw new MalformedNodeException("the offset is no number", e);
        }
    }
}
