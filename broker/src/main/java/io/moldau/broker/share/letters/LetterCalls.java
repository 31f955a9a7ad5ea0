package io.moldau.broker.share.letters;

import io.moldau.config.HostPort;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.WriteDeadLettersRequest;
import io.moldau.protocol.message.WriteDeadLettersResponse;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.BrokerClients;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Carries dead letters to their leader: another broker, or this one without the network. Owned by one loop. */
public final class LetterCalls implements LetterWriter.Leaders {
    private static final int MAX_BACKOFF_MS = 1_000;

    private final int brokerId;
    private final Loop loop;
    private final LetterTopics local;
    private final IntFunction<@Nullable HostPort> addresses;
    private final BrokerClients clients;

    /** @param dialer of any loop; nothing is dialled before the first letter */
    public LetterCalls(
            int brokerId,
            Loop loop,
            LetterTopics local,
            IntFunction<@Nullable HostPort> addresses,
            Dialer dialer,
            RandomGenerator random) {
        this.brokerId = brokerId;
        this.loop = loop;
        this.local = local;
        this.addresses = addresses;
        this.clients = new BrokerClients(
                new Dialer(dialer.transport(), dialer.clock(), loop, dialer.options()), MAX_BACKOFF_MS, random);
    }

    @Override
    public void send(int leader, WriteDeadLettersRequest request, Consumer<WriteDeadLettersResponse> done) {
        if (leader == brokerId) {
            local.append(request, response -> loop.execute(() -> done.accept(response)));
            return;
        }
        HostPort address = addresses.apply(leader);
        if (address == null) {
            done.accept(unreachable(leader, "it is not live"));
            return;
        }
        RpcCallback<WriteDeadLettersResponse> callback = new RpcCallback<>() {
            @Override
            public void onResponse(WriteDeadLettersResponse response, int version) {
                done.accept(response);
            }

            @Override
            public void onFailure(RpcFailure failure) {
                done.accept(unreachable(leader, failure.toString()));
            }
        };
        clients.of(leader, address)
                .send(Call.of(request, WriteDeadLettersResponse.class, 2 * request.timeoutMs(), callback));
    }

    private static WriteDeadLettersResponse unreachable(int leader, String reason) {
        return new WriteDeadLettersResponse(
                ErrorCode.NETWORK_EXCEPTION.code(), "its leader, broker " + leader + ", does not answer: " + reason);
    }
}
