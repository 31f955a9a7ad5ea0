package io.moldau.consumer.assignor;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.InvalidFrameException;
import io.moldau.protocol.wire.WireReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The user data of the sticky assignor: the member's previous partitions, by topic, and their generation. The oldest
 * clients leave the generation out.
 */
final class StickyUserData {

    private static final int MIN_TOPIC_BYTES = Short.BYTES + Integer.BYTES;
    private static final int TOPIC_HEAP_BYTES = 64;

    private record Topic(String name, List<Integer> partitions) {}

    private StickyUserData() {}

    static ByteBuffer write(OwnedPartitions owned) {
        Map<String, List<Integer>> byTopic = TopicPartition.byTopic(owned.partitions(), TopicPartition::partition);
        ByteBuf out = Unpooled.buffer();
        out.writeInt(byTopic.size());
        byTopic.forEach((topic, partitions) -> {
            byte[] name = topic.getBytes(StandardCharsets.UTF_8);
            out.writeShort(name.length).writeBytes(name).writeInt(partitions.size());
            partitions.forEach(out::writeInt);
        });
        out.writeInt(owned.generation());
        return out.nioBuffer();
    }

    /** Decodes a member's user data; nothing if it is invalid, which only costs the member its previous partitions. */
    static OwnedPartitions read(@Nullable ByteBuffer userData) {
        if (userData == null || !userData.hasRemaining()) {
            return OwnedPartitions.NONE;
        }
        try {
            WireReader in = new WireReader(Unpooled.wrappedBuffer(userData));
            List<Topic> topics =
                    in.readList(in.readInt32(), MIN_TOPIC_BYTES, TOPIC_HEAP_BYTES, StickyUserData::readTopic);
            int generation = in.remaining() < Integer.BYTES ? OwnedPartitions.NO_GENERATION : in.readInt32();
            List<TopicPartition> partitions = new ArrayList<>();
            for (Topic topic : topics) {
                topic.partitions().forEach(partition -> partitions.add(new TopicPartition(topic.name(), partition)));
            }
            return new OwnedPartitions(generation, partitions);
        } catch (InvalidFrameException e) {
            return OwnedPartitions.NONE;
        }
    }

    private static Topic readTopic(WireReader in) {
        return new Topic(in.readString(in.readInt16()), in.readInt32List(in.readInt32()));
    }
}
