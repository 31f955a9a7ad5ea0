package io.moldau.broker.share.letters;

import io.moldau.broker.control.BrokerCalls;
import io.moldau.broker.control.Peers;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.WriteDeadLettersRequest;
import io.moldau.protocol.message.WriteDeadLettersResponse;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.function.Consumer;

/** Carries dead letters to their leader: another broker, or this one without the network. Owned by one loop. */
public final class LetterCalls implements LetterWriter.Leaders {

    private final int brokerId;
    private final Loop loop;
    private final LetterTopics local;
    private final BrokerCalls calls;

    /** @param peers of any loop; nothing is dialled before the first letter */
    public LetterCalls(int brokerId, Loop loop, LetterTopics local, Peers peers) {
        this.brokerId = brokerId;
        this.loop = loop;
        this.local = local;
        this.calls = new BrokerCalls(peers.on(loop));
    }

    @Override
    public void send(int leader, WriteDeadLettersRequest request, Consumer<WriteDeadLettersResponse> done) {
        if (leader == brokerId) {
            local.append(request, response -> loop.execute(() -> done.accept(response)));
            return;
        }
        calls.send(
                leader,
                request,
                WriteDeadLettersResponse.class,
                2 * request.timeoutMs(),
                done,
                failure -> done.accept(unreachable(leader, failure)));
    }

    private static WriteDeadLettersResponse unreachable(int leader, RpcFailure reason) {
        return new WriteDeadLettersResponse(
                ErrorCode.NETWORK_EXCEPTION.code(), "its leader, broker " + leader + ", does not answer: " + reason);
    }
}
