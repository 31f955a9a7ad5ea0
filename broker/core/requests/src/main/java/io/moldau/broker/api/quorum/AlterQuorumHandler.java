package io.moldau.broker.api.quorum;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.controller.store.raft.QuorumAdmin;
import io.moldau.protocol.message.AlterQuorumRequest;
import io.moldau.protocol.message.AlterQuorumResponse;

/**
 * Adds a voter to the quorum or removes one. An API of Moldau's own: Kafka's AddRaftVoter needs the directory id and
 * the controller listeners of a KRaft node.
 */
public final class AlterQuorumHandler implements ApiHandler<AlterQuorumRequest> {
    private final QuorumCalls calls;

    public AlterQuorumHandler(QuorumCalls calls) {
        this.calls = calls;
    }

    @Override
    public void handle(Request request, AlterQuorumRequest message) {
        QuorumAdmin admin = calls.requireAdmin();
        int id = message.brokerId();
        calls.answer(
                this,
                request,
                message,
                () -> (message.votes() ? admin.addVoter(id) : admin.removeVoter(id))
                        .thenApply(changed -> AlterQuorumResponse.builder().build()));
    }
}
