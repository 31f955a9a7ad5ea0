package io.moldau.sim.hostile;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.RequestHeader;
import io.moldau.protocol.api.ResponseHeader;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ApiVersionsRequest;
import io.moldau.protocol.message.ApiVersionsResponse;
import io.moldau.protocol.message.ApiVersionsResponse.ApiVersion;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.Connection;
import io.moldau.protocol.transport.ConnectionHandler;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.Frames;
import io.moldau.protocol.transport.Transport;
import io.moldau.protocol.wire.WireReader;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Sends hostile requests to one port, several at a time, and ignores the responses. When the broker closes the
 * connection, or does not respond for a while, the client connects again.
 */
public final class HostileClient {

    private static final int DIAL_TIMEOUT_MS = 1_000;
    private static final int PATIENCE_MS = 2_000;
    private static final int IN_FLIGHT = 5;

    private final String host;
    private final int port;
    private final Transport transport;
    private final Loop loop;
    private final RandomGenerator chance;
    private final HostileRequests requests;

    /** The APIs and versions that the broker supports; empty before the ApiVersions response. */
    private List<ApiVersion> offered = List.of();

    /** The mean pause between a response and the next request. */
    private int pauseMs;

    private int sent;
    private int answered;
    private @Nullable ApiMessage last;
    private int lastVersion;

    /** @param loop the client's own loop, which owns its connections */
    public HostileClient(String host, int port, Loop loop, Transport transport, RandomGenerator chance) {
        this.host = host;
        this.port = port;
        this.loop = loop;
        this.transport = transport;
        this.chance = chance;
        this.requests = new HostileRequests(chance);
    }

    /** Makes the client pause after each response, so that many clients do not use all of the machine. */
    public HostileClient pausing(int milliseconds) {
        pauseMs = milliseconds;
        return this;
    }

    /**
     * Builds a request of each API and version, and sends none: the first of each costs the client many times as much
     * as later ones, on cores that it shares with the broker. Before {@link #start}.
     */
    public HostileClient rehearsed() {
        for (ApiKey api : ApiKey.values()) {
            for (int version = api.lowestVersion(); version <= api.highestVersion(); version++) {
                try {
                    requests.next(api, version);
                } catch (IllegalArgumentException e) {
                    break; // a port beyond 16 bits, in an API that no broker offers
                }
            }
        }
        return this;
    }

    public HostileClient start() {
        loop.execute(() -> new Attempt().begin());
        return this;
    }

    public int sent() {
        return sent;
    }

    public int answered() {
        return answered;
    }

    /** The number of requests and the last one: a failure comes from this request or from one shortly before. */
    @Override
    public String toString() {
        return "%d requests to %s:%d, the last in version %d: %s".formatted(sent, host, port, lastVersion, last);
    }

    /** One connection. */
    private final class Attempt implements ConnectionHandler {

        private @Nullable Connection connection;
        private Loop.Timer patience = () -> {};
        private int inFlight;

        /** The requests that wait for the end of their pause. */
        private int paused;

        void begin() {
            transport.dial(host, port, DIAL_TIMEOUT_MS, loop, ConnectionOptions.defaults(), this);
        }

        @Override
        public void onOpen(Connection opened) {
            connection = opened;
            send(ApiVersionsRequest.builder().build(), 0);
        }

        private void send(ApiMessage request, int version) {
            Connection open = connection;
            if (open != null) {
                String client = chance.nextInt(10) == 0 ? null : "hostile";
                RequestHeader header = new RequestHeader(request.apiKey(), (short) version, sent, client);
                open.send(Frames.request(open.allocator(), header, request), null);
                inFlight++;
                restartPatience(open);
            }
        }

        private void restartPatience(Connection open) {
            patience.cancel();
            patience = loop.schedule(PATIENCE_MS, open::close);
        }

        @Override
        public void onFrame(ByteBuf frame) {
            try {
                if (offered.isEmpty()) {
                    WireReader in = new WireReader(frame);
                    ResponseHeader.read(in, ApiKey.API_VERSIONS, 0);
                    offered = new ArrayList<>(ApiVersionsResponse.read(in, 0).apiKeys());
                }
            } finally {
                frame.release();
            }
            answered++;
            inFlight--;
            while (inFlight + paused < IN_FLIGHT && connection != null) {
                if (pauseMs == 0) {
                    sendOne();
                } else {
                    sendAfterPause();
                }
            }
        }

        /** Equal pauses would make clients that started together send in waves. */
        private void sendAfterPause() {
            paused++;
            loop.schedule(chance.nextInt(2 * pauseMs), () -> {
                paused--;
                if (connection != null) {
                    sendOne();
                }
            });
        }

        private void sendOne() {
            ApiVersion choice = offered.get(chance.nextInt(offered.size()));
            ApiKey api = ApiKey.byId(choice.apiKey());
            if (api == null) {
                throw new AssertionError("the broker supports an unknown API: " + choice);
            }
            int version = choice.minVersion() + chance.nextInt(choice.maxVersion() - choice.minVersion() + 1);
            ApiMessage request = requests.next(api, version);
            last = request;
            lastVersion = version;
            sent++;
            send(request, version);
        }

        @Override
        public void onClosed(@Nullable Throwable cause) {
            connection = null;
            patience.cancel();
            loop.execute(() -> new Attempt().begin());
        }
    }
}
