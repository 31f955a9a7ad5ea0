package io.moldau.sim;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.transport.Connection;
import io.moldau.protocol.transport.ConnectionHandler;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.Transport;
import io.moldau.sim.runtime.SimClock;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.SimProcess;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Requests that reach their broker again, any time later. That is what a broker sees of a request that hangs in a
 * connection while its sender gives up and repeats it on another.
 */
public final class LateRequests {

    private static final int DIAL_TIMEOUT_MS = 3_000;

    private final World world;
    private final List<Request> requests = new ArrayList<>();
    private boolean recording = true;
    private int answered;

    LateRequests(World world, Set<ApiKey> apis) {
        this.world = world;
        world.network().onEachRequest((from, to, frame) -> {
            ApiKey api = ApiKey.byId(frame.getShort(frame.readerIndex()));
            if (recording && api != null && apis.contains(api)) {
                requests.add(new Request(from, to, ByteBufUtil.getBytes(frame)));
            }
        });
    }

    /** How many requests are kept. */
    public int count() {
        return requests.size();
    }

    /** How many late requests the brokers have answered. */
    public int answered() {
        return answered;
    }

    /** Keeps no further requests. */
    public void stopRecording() {
        recording = false;
    }

    /** Stops recording, and sends each request once more, on a connection of its own and thus in any order. */
    public void deliver() {
        stopRecording();
        SimProcess process = new SimProcess("late", world.timeline(), new SimClock(world.timeline()));
        SimLoop loop = process.loop("requests");
        for (Request request : requests) {
            Transport transport = world.network().transport(request.from, process, List.of(loop));
            transport.dial(request.to, SimNode.PORT, DIAL_TIMEOUT_MS, loop, ConnectionOptions.defaults(), request);
        }
        requests.clear();
    }

    private final class Request implements ConnectionHandler {
        private final String from;
        private final String to;
        private final byte[] frame;
        private @Nullable Connection connection;

        Request(String from, String to, byte[] frame) {
            this.from = from;
            this.to = to;
            this.frame = frame;
        }

        @Override
        public void onOpen(Connection opened) {
            connection = opened;
            opened.send(List.of(Unpooled.buffer().writeInt(frame.length).writeBytes(frame)), null);
        }

        @Override
        public void onFrame(ByteBuf response) {
            answered++;
            Objects.requireNonNull(connection).close();
        }

        @Override
        public void onClosed(@Nullable Throwable cause) {}
    }
}
