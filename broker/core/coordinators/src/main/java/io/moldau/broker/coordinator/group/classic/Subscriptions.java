package io.moldau.broker.coordinator.group.classic;

import io.moldau.protocol.message.ConsumerAssignment;
import io.moldau.protocol.message.ConsumerProtocolSubscription;
import io.moldau.protocol.wire.InvalidFrameException;
import io.moldau.protocol.wire.WireReader;
import io.netty.buffer.Unpooled;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads the subscribed topics from the metadata that consumers exchange; the coordinator needs nothing else of it.
 * Stateless.
 */
final class Subscriptions {

    private Subscriptions() {}

    /** The topics of all members; null if the members are not consumers or their metadata is malformed. */
    static @Nullable Set<String> topics(String protocolType, @Nullable String protocol, Members members) {
        if (!protocolType.equals(ConsumerAssignment.PROTOCOL_TYPE)) {
            return null;
        }
        Set<String> topics = new HashSet<>();
        try {
            for (Member member : members.all()) {
                WireReader in = new WireReader(Unpooled.wrappedBuffer(member.metadata(protocol)));
                in.readInt16();
                // Every later version begins with the fields of version 0.
                topics.addAll(ConsumerProtocolSubscription.read(in, 0).topics());
            }
            return topics;
        } catch (InvalidFrameException e) {
            return null;
        }
    }
}
