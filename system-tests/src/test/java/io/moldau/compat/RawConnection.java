package io.moldau.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.Limits;
import io.moldau.protocol.api.RequestHeader;
import io.moldau.protocol.api.ResponseHeader;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.Messages;
import io.moldau.protocol.wire.WireReader;
import io.moldau.protocol.wire.WireWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;

/** Sends requests as they are to a broker on this machine, one at a time. */
final class RawConnection implements AutoCloseable {
    private final Socket socket;

    RawConnection(int port) {
        try {
            socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setSoTimeout(Limits.HANG_MS);
            socket.setTcpNoDelay(true);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    ApiMessage exchange(int version, ApiMessage request) {
        WireWriter writer = new WireWriter(UnpooledByteBufAllocator.DEFAULT, 1_024);
        new RequestHeader(request.apiKey(), (short) version, 1, "test").write(writer);
        request.write(writer, version);
        ByteBuf frame = Unpooled.wrappedBuffer(writer.parts().toArray(ByteBuf[]::new));
        try {
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(frame.readableBytes());
            out.write(ByteBufUtil.getBytes(frame));
            DataInputStream in = new DataInputStream(socket.getInputStream());
            WireReader response = new WireReader(Unpooled.wrappedBuffer(in.readNBytes(in.readInt())));
            assertThat(ResponseHeader.read(response, request.apiKey(), version).correlationId())
                    .isOne();
            return Messages.readResponse(request.apiKey(), response, version);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            frame.release();
        }
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
