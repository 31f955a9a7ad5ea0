package io.moldau.controller.store.raft;

import io.moldau.config.HostPort;
import io.moldau.protocol.wire.Uuid;
import io.moldau.protocol.wire.WireReader;
import io.moldau.protocol.wire.WireWriter;
import org.jspecify.annotations.Nullable;

/**
 * A broker in the quorum. One that has lost its disk has forgotten its votes, so it returns as another member: with the
 * same broker id and a new directory id (KIP-853).
 *
 * @param address of its inter-broker listener; may change, and does not count for equality
 */
public record Member(int id, Uuid directoryId, HostPort address) {
    public static Member read(WireReader in) {
        return new Member(in.readInt32(), in.readUuid(), new HostPort(Codec.string(in), in.readUint16()));
    }

    public void write(WireWriter out) {
        out.writeInt32(id);
        out.writeUuid(directoryId);
        out.writeCompactString(address.host());
        out.writeUint16(address.port());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Member member && id == member.id && directoryId.equals(member.directoryId);
    }

    @Override
    public int hashCode() {
        return id;
    }

    @Override
    public String toString() {
        return id + "@" + address;
    }
}
