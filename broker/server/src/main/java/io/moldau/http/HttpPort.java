package io.moldau.http;

import io.moldau.broker.StartupException;
import io.moldau.config.HostPort;
import io.moldau.http.Site.Route;
import io.moldau.protocol.runtime.system.BackgroundThreads;
import io.moldau.protocol.runtime.system.NettyLoopGroup;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A listening HTTP port with one network loop and the threads that its site asks for. It bounds the number of
 * connections, the size of a request, the time that a connection may take for one, and the bytes that wait for slow
 * clients.
 */
public final class HttpPort implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(HttpPort.class);

    private static final int MAX_LINE_BYTES = 4 << 10;
    private static final int MAX_HEADER_BYTES = 16 << 10;
    private static final int MAX_BODY_BYTES = 1 << 20;

    /** For one route of the site. */
    private static final int MAX_WAITING_REQUESTS = 64;

    private final NettyLoopGroup loops;
    private final Map<Route, BackgroundThreads> threads;
    private final Channel listener;
    private final HostPort address;

    private HttpPort(NettyLoopGroup loops, Map<Route, BackgroundThreads> threads, Channel listener, HostPort address) {
        this.loops = loops;
        this.threads = threads;
        this.listener = listener;
        this.address = address;
    }

    /**
     * Listens at an address.
     *
     * @param wanted port 0 takes a free one
     * @param hosts guards the routes that are not public
     * @throws IOException when the address cannot be bound
     * @throws StartupException when the host has no address
     */
    static HttpPort open(HostPort wanted, HostCheck hosts, Site site) throws IOException {
        InetSocketAddress socket = new InetSocketAddress(wanted.host(), wanted.port());
        if (socket.isUnresolved()) {
            throw new StartupException("moldau.http.host=" + wanted.host() + ": there is no such host");
        }
        NettyLoopGroup loops = new NettyLoopGroup("http", 1, (where, cause) -> LOG.error("defect on {}", where, cause));
        Map<Route, BackgroundThreads> threads = site.routes().stream()
                .filter(route -> route.threads() > 0)
                .collect(Collectors.toMap(
                        route -> route,
                        route -> new BackgroundThreads(
                                "http-" + route.path().get(0), route.threads(), MAX_WAITING_REQUESTS)));
        PortLimits limits = new PortLimits();
        ChannelFuture bound = new ServerBootstrap()
                .group(loops.eventLoops())
                .channel(loops.serverSocketClass())
                .option(ChannelOption.SO_REUSEADDR, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        serve(
                                channel.pipeline(),
                                new HttpConnection(site, hosts, loops.loopOf(channel.eventLoop()), threads, limits));
                    }
                })
                .bind(socket)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            loops.close();
            threads.values().forEach(BackgroundThreads::close);
            throw failure(wanted, bound.cause());
        }
        int port = ((InetSocketAddress) bound.channel().localAddress()).getPort();
        return new HttpPort(loops, threads, bound.channel(), new HostPort(wanted.host(), port));
    }

    /** Sets up a connection to answer requests. */
    static void serve(ChannelPipeline pipeline, HttpConnection connection) {
        pipeline.addLast(new HttpServerCodec(new HttpDecoderConfig()
                        .setMaxInitialLineLength(MAX_LINE_BYTES)
                        .setMaxHeaderSize(MAX_HEADER_BYTES)))
                .addLast(new HttpObjectAggregator(MAX_BODY_BYTES, true))
                .addLast(connection);
    }

    private static IOException failure(HostPort wanted, Throwable cause) {
        IOException failure = new BindException("moldau.http.port at " + wanted + ": " + cause.getMessage());
        failure.initCause(cause);
        return failure;
    }

    /** The bound address, with the actual port. */
    public HostPort address() {
        return address;
    }

    /** Closes the port and its connections. */
    @Override
    public void close() {
        listener.close().awaitUninterruptibly();
        loops.close();
        threads.values().forEach(BackgroundThreads::close);
    }
}
