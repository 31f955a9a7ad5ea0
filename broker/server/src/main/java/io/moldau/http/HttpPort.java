package io.moldau.http;

import io.moldau.broker.startup.StartupException;
import io.moldau.config.HostPort;
import io.moldau.http.Site.Route;
import io.moldau.protocol.runtime.Loop;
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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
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

    /** How many visitors it takes to occupy all threads of a route. */
    private static final int SHARES_OF_ROUTE = 3;

    private final NettyLoopGroup loops;
    private final List<BackgroundThreads> threads = new ArrayList<>();
    private final Gate gate;
    private final Channel listener;
    private final HostPort address;

    private HttpPort(
            HostPort wanted,
            InetSocketAddress socket,
            BrowserRules rules,
            Site site,
            Function<Loop, Gate> gates,
            @Nullable PortCertificates certificates)
            throws IOException {
        this.loops = new NettyLoopGroup("http", 1, (where, cause) -> LOG.error("defect on {}", where, cause));
        Loop loop = loops.loops().get(0);
        this.gate = gates.apply(loop);
        Map<Route, RouteThreads> ofRoutes = new HashMap<>();
        for (Route route : site.routes()) {
            if (route.threads() > 0) {
                BackgroundThreads own = new BackgroundThreads(
                        "http-" + route.path().get(0),
                        route.threads() * (rules.protection().hasLogin() ? SHARES_OF_ROUTE : 1),
                        RouteThreads.MAX_WAITING);
                threads.add(own);
                ofRoutes.put(route, new RouteThreads(own, route.threads(), loop));
            }
        }
        Dispatcher dispatcher = new Dispatcher(site, rules, gate, ofRoutes);
        PortLimits limits = new PortLimits();
        ChannelFuture bound = new ServerBootstrap()
                .group(loops.eventLoops())
                .channel(loops.serverSocketClass())
                .option(ChannelOption.SO_REUSEADDR, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (certificates != null) {
                            channel.pipeline().addLast(new OptionalTls(certificates.tls(), loop));
                        }
                        serve(channel.pipeline(), dispatcher, limits);
                    }
                })
                .bind(socket)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            loops.close();
            threads.forEach(BackgroundThreads::close);
            throw failure(wanted, bound.cause());
        }
        this.listener = bound.channel();
        this.address = new HostPort(wanted.host(), ((InetSocketAddress) listener.localAddress()).getPort());
        if (certificates != null) {
            certificates.keepCurrent(loop);
        }
    }

    /**
     * Listens at an address.
     *
     * @param wanted port 0 takes a free one
     * @param gates makes the gate for the port's loop
     * @param certificates null without TLS
     * @throws IOException when the address cannot be bound
     * @throws StartupException when the host has no address
     */
    static HttpPort open(
            HostPort wanted,
            BrowserRules rules,
            Site site,
            Function<Loop, Gate> gates,
            @Nullable PortCertificates certificates)
            throws IOException {
        InetSocketAddress socket = new InetSocketAddress(wanted.host(), wanted.port());
        if (socket.isUnresolved()) {
            throw new StartupException("moldau.http.host=" + wanted.host() + ": there is no such host");
        }
        return new HttpPort(wanted, socket, rules, site, gates, certificates);
    }

    /** Sets up a connection to answer requests. */
    static void serve(ChannelPipeline pipeline, Dispatcher dispatcher, PortLimits limits) {
        BodyLimit bodies = new BodyLimit(limits);
        pipeline.addLast(new HttpServerCodec(new HttpDecoderConfig()
                        .setMaxInitialLineLength(MAX_LINE_BYTES)
                        .setMaxHeaderSize(MAX_HEADER_BYTES)))
                .addLast(bodies)
                .addLast(new LargeBodyReply(MAX_BODY_BYTES))
                .addLast(new HttpObjectAggregator(MAX_BODY_BYTES, true))
                .addLast(new HttpConnection(dispatcher, limits, bodies));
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
        // While the loop runs: a session closes its client after its last request.
        threads.forEach(BackgroundThreads::close);
        listener.eventLoop().submit(gate::close).awaitUninterruptibly();
        loops.close();
    }
}
