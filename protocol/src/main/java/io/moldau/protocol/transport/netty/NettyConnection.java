package io.moldau.protocol.transport.netty;

import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.runtime.system.NettyLoop;
import io.moldau.protocol.security.Tls;
import io.moldau.protocol.transport.BadFrameException;
import io.moldau.protocol.transport.Connection;
import io.moldau.protocol.transport.ConnectionHandler;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.FrameBudget;
import io.moldau.protocol.transport.Parts;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.ReferenceCounted;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Connection} over one Netty channel, of which it is the last handler. On the channel's loop only.
 *
 * <p>One flush follows the reads of the socket, and one task flushes what is sent later in the loop's iteration. So the responses to pipelined requests
 * need one system call.
 */
@SuppressWarnings(
        "FutureReturnValueIgnored") // a write reports failure through exceptionCaught, a close through inactive
sealed class NettyConnection extends ChannelInboundHandlerAdapter implements Connection permits TlsConnection {
    /** Up to this size, to copy a frame with records costs less than a system call and a packet for each part. */
    private static final int MAX_MERGED_BYTES = 32 * 1024;

    final Channel channel;
    final ConnectionHandler handler;
    private final NettyLoop loop;
    private final InetSocketAddress peer;
    private final FrameDecoder decoder;
    private final Runnable flush = this::onFlushDue;

    private FrameBudget budget;
    private boolean reading = true;
    private boolean waitingForBudget;
    private boolean decoding;
    private boolean halfClosureAllowed;
    private boolean peerClosed;
    private boolean flushPending;
    private boolean ended;
    private @Nullable Throwable endCause;

    NettyConnection(
            NettyLoop loop,
            Channel channel,
            InetSocketAddress peer,
            ConnectionOptions options,
            ConnectionHandler handler) {
        this.loop = loop;
        this.channel = channel;
        this.peer = peer;
        this.budget = options.budget();
        this.handler = handler;
        this.decoder = new FrameDecoder(options.maxFrameBytes(), budget, channel.alloc(), loop, this::deliver);
        if (options.tls() == null) {
            channel.config()
                    .setRecvByteBufAllocator(new ReadBuffers(channel.config().getRecvByteBufAllocator(), decoder));
        }
    }

    /**
     * A connection with or without TLS, as the options say.
     *
     * @param dialed the broker as the client was given it; null for an accepted connection
     */
    static NettyConnection of(
            NettyLoop loop,
            Channel channel,
            InetSocketAddress peer,
            ConnectionOptions options,
            ConnectionHandler handler,
            @Nullable InetSocketAddress dialed) {
        Tls tls = options.tls();
        return tls == null
                ? new NettyConnection(loop, channel, peer, options, handler)
                : new TlsConnection(loop, channel, peer, options, handler, tls, dialed);
    }

    @Override
    public Loop loop() {
        return loop;
    }

    @Override
    public InetSocketAddress peer() {
        return peer;
    }

    @Override
    public ByteBufAllocator allocator() {
        return channel.alloc();
    }

    @Override
    public void send(List<? extends ReferenceCounted> parts, @Nullable Runnable onSent) {
        loop.assertOnLoop();
        if (ended) {
            Parts.release(parts);
            return;
        }
        write(parts, onSent);
        flushSoon();
    }

    /** Queues a frame for the next {@link #flush}. */
    void write(List<? extends ReferenceCounted> parts, @Nullable Runnable onSent) {
        if (shouldMerge(parts)) {
            try {
                enqueue(List.of(Parts.copyAndRelease(parts, allocator())), onSent);
            } catch (IOException | OutOfMemoryError e) {
                end(e);
            }
        } else {
            enqueue(parts, onSent);
        }
    }

    /** Only an empty queue takes a copy, so a peer that does not read holds one at most. */
    private boolean shouldMerge(List<? extends ReferenceCounted> parts) {
        return Parts.hasFileRegion(parts)
                && channel.bytesBeforeUnwritable() >= NettyTransport.WATER_MARKS.high()
                && Parts.sizeInBytes(parts) <= MAX_MERGED_BYTES;
    }

    private void enqueue(List<? extends ReferenceCounted> parts, @Nullable Runnable onSent) {
        int last = parts.size() - 1;
        for (int i = 0; i < last; i++) {
            channel.write(parts.get(i), channel.voidPromise());
        }
        if (onSent == null) {
            channel.write(parts.get(last), channel.voidPromise());
        } else {
            channel.write(parts.get(last)).addListener((ChannelFuture sent) -> {
                if (sent.isSuccess()) {
                    guarded(onSent);
                } else {
                    end(sent.cause());
                }
            });
        }
    }

    final void flushSoon() {
        if (!flushPending) {
            flushPending = true;
            loop.execute(flush);
        }
    }

    private void onFlushDue() {
        flushPending = false;
        flush();
    }

    void flush() {
        channel.flush();
    }

    @Override
    public boolean isWritable() {
        return !ended && channel.isWritable();
    }

    @Override
    public void setReading(boolean reading) {
        loop.assertOnLoop();
        if (this.reading != reading) {
            this.reading = reading;
            decode();
        }
    }

    @Override
    public void limitFrames(int maxFrameBytes, FrameBudget next) {
        decoder.limit(maxFrameBytes, next);
        budget = next;
    }

    @Override
    public void allowHalfClosure() {
        if (!halfClosureAllowed) {
            halfClosureAllowed = true;
            channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            peerClosed = true;
            guarded(handler::onPeerClosed);
            decode();
        }
    }

    @Override
    public boolean isReceiving() {
        return decoder.isReceiving();
    }

    @Override
    public void close() {
        loop.assertOnLoop();
        end(null);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        guarded(() -> handler.onOpen(this));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        decoder.add((ByteBuf) message);
        decode();
    }

    /** Sends the answers to what was just read, so that they do not wait until the loop has read all other sockets. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (flushPending) {
            flush();
        }
    }

    /** Decodes frames while reading is on; the handler of a frame may stop reading or close the connection. */
    private void decode() {
        if (decoding) {
            return;
        }
        decoding = true;
        try {
            while (!ended && decoder.hasInput() && mayContinue()) {
                decoder.decodeOne();
            }
        } catch (BadFrameException e) {
            end(e);
        } finally {
            decoding = false;
        }
        if (peerClosed && reading && !decoder.hasInput()) {
            end(null);
        }
        updateAutoRead();
    }

    final void updateAutoRead() {
        if (!ended) {
            channel.config().setAutoRead(wantsBytes());
        }
    }

    /** Whether to read from the socket now. */
    boolean wantsBytes() {
        return decoder.isReceiving() || (!waitingForBudget && (reading || looksForEnd()));
    }

    /** Epoll reports the end of a client while reading is off. NIO finds it only behind the requests that wait. */
    private boolean looksForEnd() {
        return channel instanceof NioSocketChannel && channel.parent() != null && !peerClosed && decoder.mayReadAhead();
    }

    final boolean isEnded() {
        return ended;
    }

    private boolean mayContinue() throws BadFrameException {
        if (decoder.isReceiving()) {
            return true;
        }
        if (!reading || waitingForBudget) {
            return false;
        }
        int frameBytes = decoder.nextFrameBytes();
        if (frameBytes == FrameDecoder.UNKNOWN) {
            return false;
        }
        if (!budget.admits(frameBytes)) {
            waitingForBudget = true;
            budget.whenAdmitting(loop, this::budgetAdmits);
            return false;
        }
        return true;
    }

    private void budgetAdmits() {
        waitingForBudget = false;
        decode();
    }

    private void deliver(ByteBuf frame) {
        guarded(() -> handler.onFrame(frame));
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (isWritable()) {
            guarded(handler::onWritable);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        end(cause);
    }

    /**
     * Closes the channel; the handler's {@code onClosed} follows when Netty reports the channel inactive, never within
     * this call.
     */
    final void end(@Nullable Throwable cause) {
        if (!ended) {
            ended = true;
            endCause = cause;
            decoder.close();
            channel.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        ended = true;
        decoder.close();
        guarded(() -> handler.onClosed(endCause));
    }

    final void guarded(Runnable callback) {
        try {
            callback.run();
        } catch (Throwable e) {
            loop.faults().onFault("connection to " + peer + " on loop " + loop, e);
            end(e);
        }
    }

    @Override
    public String toString() {
        return peer.toString();
    }
}
