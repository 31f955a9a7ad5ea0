package io.moldau.controller.store.raft;

import io.moldau.protocol.wire.Uuid;

/**
 * A message with its sender, as it travels between brokers.
 *
 * @param quorumId see {@link Membership#quorumId}
 */
record Envelope(Uuid quorumId, Member from, QuorumMessage message) {

    /** Throws an {@code InvalidFrameException} if the message contradicts itself, or the state could not read it. */
    static Envelope decode(byte[] bytes, Consensus.StateMachine state) {
        Envelope envelope =
                Codec.decode(bytes, in -> new Envelope(in.readUuid(), Member.read(in), QuorumMessage.read(in)));
        envelope.check(state);
        return envelope;
    }

    byte[] encode() {
        return Codec.encode(out -> {
            out.writeUuid(quorumId);
            from.write(out);
            message.write(out);
        });
    }

    private void check(Consensus.StateMachine state) {
        if (message instanceof QuorumMessage.Announce announce) {
            Membership claimed = new Membership(from.directoryId(), announce.first(), announce.members());
            boolean claimsNothing = claimed.isBlank() && claimed.members().equals(Members.NONE) && !announce.leads();
            Codec.require(
                    quorumId.equals(Uuid.ZERO) ? claimsNothing : quorumId.equals(claimed.quorumId()),
                    "an announcement for another quorum");
        } else if (message instanceof QuorumMessage.Entries fetched) {
            fetched.entries().forEach(applied -> state.checkCommand(applied.entry()));
        } else if (message instanceof QuorumMessage.Snapshot snapshot) {
            Codec.require(!snapshot.chunks().isEmpty(), "an empty snapshot");
            for (int i = 0; i < snapshot.chunks().size(); i++) {
                state.checkChunk(i, snapshot.chunks().get(i));
            }
        }
    }
}
