package io.moldau.controller.store.raft;

import io.moldau.config.HostPort;
import io.moldau.protocol.message.quorum.MemberData;
import io.moldau.protocol.wire.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * A broker in the quorum. One that has lost its disk has forgotten its votes, so it returns as another member: with the
 * same broker id and a new directory id (KIP-853).
 *
 * @param address of its inter-broker listener; may change, and does not count for equality
 */
public record Member(int id, Uuid directoryId, HostPort address) {
    /** The limit of a name in the DNS. */
    private static final int MAX_HOST_LENGTH = 255;

    /** Throws an {@code InvalidFrameException} for what no broker can be. */
    public static Member of(MemberData data) {
        String host = data.host();
        Codec.require(data.id() >= 0, "a negative broker id");
        Codec.require(
                host.length() <= MAX_HOST_LENGTH && host.chars().noneMatch(Character::isISOControl), "an invalid host");
        return new Member(data.id(), data.directoryId(), new HostPort(host, data.port()));
    }

    public MemberData data() {
        return new MemberData(id, directoryId, address.host(), address.port());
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
