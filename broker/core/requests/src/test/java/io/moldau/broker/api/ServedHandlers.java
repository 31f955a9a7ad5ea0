package io.moldau.broker.api;

import io.moldau.broker.api.security.RefusedApi;
import io.moldau.broker.metadata.FinalizedFeatures;
import io.moldau.broker.network.FakeSasl;
import io.moldau.broker.network.SocketServer;
import io.moldau.broker.quota.StoredQuotas;
import io.moldau.broker.security.acl.AclFeed;
import io.moldau.config.BrokerConfig;
import io.moldau.config.HostPort;
import io.moldau.config.QuotaEntity;
import io.moldau.config.QuotaType;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.FetchResponse;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.ClientSecurity;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcChannel;
import io.moldau.protocol.transport.client.RpcFailure;
import io.moldau.protocol.transport.client.RpcOptions;
import io.moldau.protocol.wire.WireReader;
import io.moldau.protocol.wire.WireWriter;
import io.moldau.sim.network.SimTransport;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Handlers behind a server in memory, and one client that sends them requests; everything happens when the scheduler
 * runs.
 */
public final class ServedHandlers {

    private static final int TIMEOUT_MS = 60_000;
    private static final long HEAP_BYTES = 1L << 30;

    private final Timeline scheduler;
    private final SimLoop client;
    private final SocketServer server;
    private final RpcChannel channel;

    /** The outcome of a request: nothing yet, a response, or a failure. */
    public static final class Answer<R> {
        private @Nullable R response;
        private @Nullable RpcFailure failure;

        public boolean isThere() {
            return response != null || failure != null;
        }

        public R response() {
            if (response == null) {
                throw new AssertionError("no response: " + failure);
            }
            return response;
        }

        public @Nullable RpcFailure failure() {
            return failure;
        }
    }

    public ServedHandlers(Timeline scheduler, ApiHandler<?>... handlers) {
        this(scheduler, Identity.ANONYMOUS, handlers);
    }

    /** @param identity of the client, which uses SASL unless it is anonymous */
    public ServedHandlers(Timeline scheduler, Identity identity, ApiHandler<?>... handlers) {
        this(scheduler, identity, null, List.of(handlers));
    }

    /** @param acls null without an authorizer */
    public ServedHandlers(Timeline scheduler, Identity identity, @Nullable AclFeed acls, List<ApiHandler<?>> handlers) {
        this(scheduler, scheduler.loop("network"), identity, acls, handlers);
    }

    /** @param network the loop of the server's connections */
    public ServedHandlers(
            Timeline scheduler, Loop network, Identity identity, @Nullable AclFeed acls, List<ApiHandler<?>> handlers) {
        boolean isAnonymous = identity.equals(Identity.ANONYMOUS);
        this.scheduler = scheduler;
        this.client = scheduler.loop("client");
        SimTransport transport = new SimTransport(scheduler);
        transport.acceptOn(network);
        server = new SocketServer(
                BrokerConfig.of(isAnonymous ? Map.of("listeners", "PLAINTEXT://localhost:0") : FakeSasl.SETTINGS)
                        .network(),
                transport,
                List.of(network),
                scheduler.clock(),
                new RequestDispatcher(
                        isAnonymous
                                ? handlers
                                : Stream.concat(handlers.stream(), RefusedApi.all().stream())
                                        .toList(),
                        () -> FinalizedFeatures.UNKNOWN.offeringKafka4(true),
                        HEAP_BYTES,
                        acls),
                HEAP_BYTES);
        server.start(Map.of("SASL_PLAINTEXT", FakeSasl.listener(Map.of("user", identity), 0, scheduler.background())));
        List<RpcChannel> opened = new ArrayList<>();
        client.call(() -> opened.add(RpcChannel.open(
                new Dialer(
                        transport,
                        scheduler.clock(),
                        client,
                        new RpcOptions(
                                "a client",
                                TIMEOUT_MS,
                                TIMEOUT_MS,
                                100,
                                ConnectionOptions.defaults(),
                                isAnonymous
                                        ? ClientSecurity.PLAINTEXT
                                        : FakeSasl.client("user", scheduler.background()))),
                new HostPort("localhost", server.port(isAnonymous ? "PLAINTEXT" : "SASL_PLAINTEXT")),
                new RpcChannel.Listener() {
                    @Override
                    public void onReady() {}

                    @Override
                    public void onEnd(@Nullable Throwable cause) {}
                })));
        channel = opened.get(0);
        scheduler.runReady();
    }

    /** Sets the only quota of the default user. */
    public ServedHandlers withQuota(QuotaType type, double limit) {
        server.quotas()
                .onConfig(
                        StoredQuotas.configEntity(QuotaEntity.client(QuotaEntity.DEFAULT, null)),
                        Optional.of(Map.of(type.key(), type.format(limit))));
        return this;
    }

    public SocketServer server() {
        return server;
    }

    /** Closes the client's connection, as after a timeout, and runs all due tasks. */
    public void disconnect() {
        client.call(channel::close);
        scheduler.runReady();
    }

    /** Sends a request and disconnects before the server runs, as the client of a paused broker does. */
    public void sendAndDisconnect(ApiMessage request) {
        client.call(() -> {
            channel.send(Call.of(request, ApiMessage.class, TIMEOUT_MS, new RpcCallback<ApiMessage>() {
                @Override
                public void onResponse(ApiMessage response, int version) {}

                @Override
                public void onFailure(RpcFailure failure) {}
            }));
        });
        disconnect();
    }

    /** Sends a request in the highest version that older brokers have too, and runs all due tasks. */
    public <R extends ApiMessage> Answer<R> ask(ApiMessage request, Class<R> responseType) {
        return ask(request, request.apiKey().highestOlderVersion(), responseType);
    }

    /** Sends a request in one version, and runs all due tasks. */
    public <R extends ApiMessage> Answer<R> ask(ApiMessage request, int version, Class<R> responseType) {
        Answer<R> answer = new Answer<>();
        client.call(() -> channel.send(Call.of(request, responseType, TIMEOUT_MS, new RpcCallback<R>() {
                    @Override
                    public void onResponse(R response, int answeredVersion) {
                        answer.response = response instanceof FetchResponse fetched
                                ? responseType.cast(copy(fetched, answeredVersion))
                                : response;
                    }

                    @Override
                    public void onFailure(RpcFailure failure) {
                        answer.failure = failure;
                    }
                })
                .withVersions(version, version)));
        scheduler.runReady();
        return answer;
    }

    /** The records of a response are slices of a frame that is released after the callback. */
    private static FetchResponse copy(FetchResponse response, int version) {
        var out = new WireWriter(UnpooledByteBufAllocator.DEFAULT, 0);
        response.write(out, version);
        ByteBuf[] parts = out.parts().toArray(ByteBuf[]::new);
        ByteBuf bytes = Unpooled.wrappedBuffer(parts);
        try {
            return FetchResponse.read(new WireReader(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(bytes))), version);
        } finally {
            bytes.release();
        }
    }
}
