package io.moldau.controller.store.raft;

import io.moldau.protocol.message.quorum.EnvelopeData;
import io.moldau.protocol.message.quorum.QuorumMessage;
import io.moldau.protocol.wire.Uuid;

/**
 * A message with its sender, as it travels between brokers.
 *
 * @param quorumId see {@link Membership#quorumId}
 */
record Envelope(Uuid quorumId, Member from, QuorumMessage message) {

    /** Throws an {@code InvalidFrameException} if the message contradicts itself, or the state could not read it. */
    static Envelope decode(byte[] bytes, Consensus.StateMachine state) {
        EnvelopeData data = Codec.decode(bytes, EnvelopeData::read);
        Envelope envelope = new Envelope(data.quorumId(), Member.of(data.from()), data.message());
        envelope.check(state);
        return envelope;
    }

    byte[] encode() {
        return Codec.encode(new EnvelopeData(quorumId, from.data(), message));
    }

    /** Also converts what the receiver will convert, so that it cannot fail there. */
    private void check(Consensus.StateMachine state) {
        if (message instanceof QuorumMessage.Announce announce) {
            Membership claimed =
                    new Membership(from.directoryId(), Members.of(announce.first()), Members.of(announce.members()));
            boolean claimsNothing = claimed.isBlank() && claimed.members().equals(Members.NONE) && !announce.leads();
            Codec.require(
                    quorumId.equals(Uuid.ZERO) ? claimsNothing : quorumId.equals(claimed.quorumId()),
                    "an announcement for another quorum");
        } else if (message instanceof QuorumMessage.Propose propose) {
            Commands.check(propose.command());
        } else if (message instanceof QuorumMessage.Description description) {
            Members.of(description.members());
            QuorumStatus.of(description.status());
        } else if (message instanceof QuorumMessage.ChangeMembers change) {
            Codec.constant(change.change(), Consensus.Change.class);
            Member.of(change.member());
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
