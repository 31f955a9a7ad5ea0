package io.moldau.protocol.transport.netty;

import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.netty.ForeignEngine.Progress;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Takes the place of Netty's handler for an engine of someone else's, so that the loop never touches it during its
 * handshake: Netty lets an engine call its key and trust managers from {@code unwrap}, and closes one whose lock a
 * hanging trust manager holds. On the channel's loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a write that fails closes the channel
final class ForeignTls extends ByteToMessageDecoder {

    /** The connection behind this handler. */
    interface Owner {
        /** A step of the handshake begins or ends on another thread. */
        void onComputing(boolean begins);

        /** The handshake has succeeded. */
        void onEstablished(Progress last);
    }

    private final ForeignEngine engine;
    private final Background threads;
    private final Loop loop;
    private final boolean isClient;
    private final Owner owner;
    private boolean isComputing;
    private boolean isEstablished;

    ForeignTls(ForeignEngine engine, Background threads, Loop loop, boolean isClient, Owner owner) {
        this.engine = engine;
        this.threads = threads;
        this.loop = loop;
        this.isClient = isClient;
        this.owner = owner;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.pipeline().addAfter(context.name(), null, new Encryption());
        if (context.channel().isActive()) {
            greet(context);
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        context.fireChannelActive();
        greet(context);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        if (!isEstablished) {
            context.fireUserEventTriggered(new SslHandshakeCompletionEvent(new ClosedChannelException()));
        }
        super.channelInactive(context);
    }

    private void greet(ChannelHandlerContext context) {
        if (isClient && !isComputing) {
            shakeHands(context, Unpooled.EMPTY_BUFFER);
        }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> out) throws SSLException {
        if (isComputing || ForeignEngine.recordBytes(bytes) == 0) {
            return;
        }
        if (!isEstablished) {
            shakeHands(context, Unpooled.copiedBuffer(bytes));
            return;
        }
        ByteBuf plain = context.alloc().heapBuffer(bytes.readableBytes());
        ByteBuf reply = Unpooled.buffer(0);
        out.add(plain);
        while (ForeignEngine.recordBytes(bytes) > 0) {
            engine.decrypt(bytes, plain, reply);
        }
        send(context, reply);
    }

    private void shakeHands(ChannelHandlerContext context, ByteBuf records) {
        isComputing = true;
        owner.onComputing(true);
        Callable<@Nullable Progress> work = () -> context.channel().isActive() ? engine.shakeHands(records) : null;
        threads.run(work, loop, (step, thrown) -> {
            if (thrown != null) {
                // After a timeout the step may still run, so the engine stays with it.
                context.fireExceptionCaught(
                        new IOException("the TLS engine has failed: " + thrown.getMessage(), thrown));
            } else if (context.channel().isActive()) {
                resume(context, Objects.requireNonNull(step));
            }
        });
    }

    private void resume(ChannelHandlerContext context, Progress step) {
        send(context, step.reply());
        if (step.failure() != null) {
            context.fireExceptionCaught(step.failure());
            return;
        }
        if (step.consumed() > 0 && context.channel().isActive()) {
            internalBuffer().skipBytes(step.consumed());
        }
        isComputing = false;
        if (step.session() != null) {
            isEstablished = true;
            owner.onEstablished(step);
        }
        try {
            if (isEstablished && step.plain().isReadable()) {
                context.fireChannelRead(step.plain());
            }
            channelRead(context, Unpooled.EMPTY_BUFFER);
        } catch (Exception | LinkageError e) {
            context.fireExceptionCaught(e);
        }
        owner.onComputing(false);
    }

    private static void send(ChannelHandlerContext context, ByteBuf records) {
        if (records.isReadable()) {
            context.writeAndFlush(records);
        }
    }

    /** The connection writes only after the handshake. */
    private final class Encryption extends ChannelOutboundHandlerAdapter {
        /** More than any suite adds to the records of a chunk. */
        private static final int OVERHEAD_BYTES = 2 << 10;

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) throws SSLException {
            ByteBuf plain = (ByteBuf) message;
            ByteBuf records = context.alloc().ioBuffer(plain.readableBytes() + OVERHEAD_BYTES);
            try {
                engine.encrypt(plain, records);
                context.write(records.retain(), promise);
            } finally {
                records.release();
                plain.release();
            }
        }

        @Override
        public void close(ChannelHandlerContext context, ChannelPromise promise) {
            try {
                if (isEstablished && context.channel().isActive()) {
                    ByteBuf alert = Unpooled.buffer();
                    engine.close(alert);
                    send(context, alert);
                }
            } finally {
                context.close(promise);
            }
        }
    }
}
