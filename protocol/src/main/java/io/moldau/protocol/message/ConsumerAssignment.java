package io.moldau.protocol.message;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.InvalidFrameException;
import io.moldau.protocol.wire.WireReader;
import io.netty.buffer.Unpooled;
import java.util.List;

/**
 * Decodes a consumer's assignment. To the coordinator an assignment is opaque, but all of Kafka's clients encode it
 * alike.
 */
public final class ConsumerAssignment {

    /** The protocol type of groups of consumers. */
    public static final String PROTOCOL_TYPE = "consumer";

    /** Later versions only append fields. */
    private static final int HIGHEST_VERSION = 3;

    private ConsumerAssignment() {}

    /**
     * The partitions, in order; none for bytes that are not an assignment, such as those of a member that has none yet.
     */
    public static List<TopicPartition> read(byte[] assignment) {
        WireReader in = new WireReader(Unpooled.wrappedBuffer(assignment));
        try {
            int version = Math.min(in.readInt16(), HIGHEST_VERSION);
            return version < 0 ? List.of() : partitions(ConsumerProtocolAssignment.read(in, version));
        } catch (InvalidFrameException e) {
            return List.of();
        }
    }

    private static List<TopicPartition> partitions(ConsumerProtocolAssignment assignment) {
        return assignment.assignedPartitions().stream()
                .flatMap(topic -> topic.partitions().stream().map(number -> new TopicPartition(topic.topic(), number)))
                .sorted()
                .toList();
    }
}
