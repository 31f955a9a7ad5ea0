package io.moldau.protocol.transport.netty;

import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.runtime.system.NettyLoop;
import io.moldau.protocol.runtime.system.NettyLoopGroup;
import io.moldau.protocol.transport.Acceptor;
import io.moldau.protocol.transport.ConnectionHandler;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.Transport;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.channels.UnresolvedAddressException;

/**
 * The transport over sockets. The loops of one group own the accepted connections in turn; a dialed connection belongs
 * to the given loop, which must be a {@link NettyLoop} with the same type of sockets. Safe from any thread.
 */
public final class NettyTransport implements Transport {

    /** A connection is not writable from the moment its queue exceeds the second value until it is below the first. */
    static final WriteBufferWaterMark WATER_MARKS = new WriteBufferWaterMark(256 * 1024, 1024 * 1024);

    private final NettyLoopGroup group;
    private final Background resolver;

    /**
     * @param group its loops own accepted connections
     * @param resolver resolves host names, which blocks
     */
    public NettyTransport(NettyLoopGroup group, Background resolver) {
        this.group = group;
        this.resolver = resolver;
    }

    @Override
    public void dial(
            String host, int port, int timeoutMs, Loop loop, ConnectionOptions options, ConnectionHandler handler) {
        if (!(loop instanceof NettyLoop nettyLoop)) {
            throw new IllegalArgumentException("not a loop of this transport: " + loop.name());
        }
        new ConnectAttempt(host, port, timeoutMs, nettyLoop, group.socketClass(), options, handler).start(resolver);
    }

    @Override
    public Listener listen(String host, int port, int backlog, ConnectionOptions options, Acceptor acceptor) {
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(group.loops().get(0).eventLoop(), group.eventLoops())
                .channel(group.serverSocketClass())
                .option(ChannelOption.SO_BACKLOG, backlog)
                .option(ChannelOption.SO_REUSEADDR, true)
                .handler(new AcceptThrottle(acceptor, group.loops().get(0)))
                .childHandler(new Accepted(options, acceptor));
        ChannelFuture bound = bootstrap
                .bind(host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(host, port))
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            String address = (host.isEmpty() ? "*" : host) + ":" + port;
            String reason = bound.cause() instanceof UnresolvedAddressException
                    ? "there is no such host"
                    : bound.cause().getMessage();
            throw new UncheckedIOException(
                    new IOException("cannot listen on " + address + ": " + reason, bound.cause()));
        }
        return new BoundPort(bound.channel());
    }

    static void configure(Channel channel, ConnectionOptions options) {
        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
        channel.config().setOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARKS);
        if (options.sendBufferBytes() > 0) {
            channel.config().setOption(ChannelOption.SO_SNDBUF, options.sendBufferBytes());
        }
        if (options.receiveBufferBytes() > 0) {
            channel.config().setOption(ChannelOption.SO_RCVBUF, options.receiveBufferBytes());
        }
    }

    /** Prepares each accepted channel, on its loop. */
    private final class Accepted extends ChannelInitializer<Channel> {
        private final ConnectionOptions options;
        private final Acceptor acceptor;

        Accepted(ConnectionOptions options, Acceptor acceptor) {
            this.options = options;
            this.acceptor = acceptor;
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // no code waits until a refused connection is closed
        protected void initChannel(Channel channel) {
            NettyLoop loop = group.loopOf(channel.eventLoop());
            // The address is null if the peer has already reset the connection.
            if (!(channel.remoteAddress() instanceof InetSocketAddress peer)) {
                channel.close();
                return;
            }
            ConnectionHandler handler = acceptor.accept(peer, loop);
            if (handler == null) {
                channel.close();
                return;
            }
            configure(channel, options);
            channel.pipeline().addLast(NettyConnection.of(loop, channel, peer, options, handler, null));
        }
    }

    private record BoundPort(Channel channel) implements Listener {
        @Override
        public int port() {
            return ((InetSocketAddress) channel.localAddress()).getPort();
        }

        @Override
        public void close() {
            ChannelFuture closed = channel.close();
            if (!channel.eventLoop().inEventLoop()) {
                closed.awaitUninterruptibly();
            }
        }
    }
}
