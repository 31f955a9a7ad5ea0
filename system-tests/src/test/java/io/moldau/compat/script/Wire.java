package io.moldau.compat.script;

import io.moldau.process.Limits;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.RequestHeader;
import io.moldau.protocol.api.ResponseHeader;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.transport.Frames;
import io.moldau.protocol.transport.Parts;
import io.moldau.protocol.wire.WireReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;

/** A connection that sends any request in any version, and never retries. Used by one thread. */
final class Wire implements AutoCloseable {
    /** The {@code read} of a response class. */
    interface Decoder<R> {
        R read(WireReader in, int version);
    }

    private final Socket socket;
    private final String clientId;

    Wire(String address, String clientId) throws IOException {
        String[] parts = address.split(":", 2);
        this.socket = new Socket(parts[0], Integer.parseInt(parts[1]));
        this.clientId = clientId;
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(Limits.HANG_MS);
    }

    <R> R call(ApiMessage request, int version, Decoder<R> decoder) throws IOException {
        send(request, version);
        return receive(request.apiKey(), version, decoder);
    }

    void send(ApiMessage request, int version) throws IOException {
        ByteBufAllocator allocator = UnpooledByteBufAllocator.DEFAULT;
        var header = new RequestHeader(request.apiKey(), (short) version, 0, clientId);
        ByteBuf frame = Parts.copyAndRelease(Frames.request(allocator, header, request), allocator);
        byte[] bytes = ByteBufUtil.getBytes(frame);
        frame.release();
        socket.getOutputStream().write(bytes);
    }

    <R> R receive(ApiKey api, int version, Decoder<R> decoder) throws IOException {
        DataInputStream stream = new DataInputStream(socket.getInputStream());
        byte[] frame = new byte[stream.readInt()];
        stream.readFully(frame);
        WireReader in = new WireReader(Unpooled.wrappedBuffer(frame));
        ResponseHeader.read(in, api, version);
        return decoder.read(in, version);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
