package io.moldau.http;

import io.moldau.admin.UnreachableException;
import io.moldau.consumer.ConsumeException;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.report.NotFoundException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection: answers its requests one after the other, and closes it when it takes too long. On the port's loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // no code waits until a connection is closed
final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> {

    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);

    /**
     * How long a client may take to send its next request; also the limit from a request until the client has read the
     * response.
     */
    private static final int TIMEOUT_SECONDS = 60;

    private final Dispatcher dispatcher;
    private final PortLimits limits;
    private final BodyLimit bodies;

    private @Nullable Channel channel;
    private boolean busy;

    /**
     * Requests that came before the answer to the last one. Nothing more is read from the channel while there are any.
     */
    private final Queue<FullHttpRequest> waiting = new ArrayDeque<>();

    private @Nullable ScheduledFuture<?> timeout;

    HttpConnection(Dispatcher dispatcher, PortLimits limits, BodyLimit bodies) {
        this.dispatcher = dispatcher;
        this.limits = limits;
        this.bodies = bodies;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        channel = context.channel();
        restartTimeout(context);
        limits.opened(this);
    }

    /** Whether it waits for a request. */
    boolean isIdle() {
        return !busy;
    }

    void close() {
        if (channel != null) {
            channel.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        limits.closed(this);
        if (timeout != null) {
            timeout.cancel(false);
        }
        waiting.forEach(FullHttpRequest::release);
        waiting.clear();
    }

    private void restartTimeout(ChannelHandlerContext context) {
        if (timeout != null) {
            timeout.cancel(false);
        }
        timeout = context.executor().schedule(() -> context.close(), TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /** The options that a request sets for its response. */
    private record ResponseOptions(boolean keepAlive, boolean compressed) {

        static ResponseOptions of(FullHttpRequest request) {
            return new ResponseOptions(
                    HttpUtil.isKeepAlive(request) && request.decoderResult().isSuccess(),
                    request.headers().containsValue(HttpHeaderNames.ACCEPT_ENCODING, HttpHeaderValues.GZIP, true));
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        if (busy) {
            context.channel().config().setAutoRead(false);
            waiting.add(request.retain());
        } else {
            answer(context, request);
        }
    }

    private void answerNext(ChannelHandlerContext context) {
        FullHttpRequest next = waiting.poll();
        if (next == null) {
            context.channel().config().setAutoRead(true);
            return;
        }
        try {
            answer(context, next);
        } finally {
            next.release();
        }
    }

    private void answer(ChannelHandlerContext context, FullHttpRequest request) {
        busy = true;
        restartTimeout(context);
        ResponseOptions options = ResponseOptions.of(request);
        Sender sender = new Sender(
                request.headers(),
                context.channel().remoteAddress() instanceof InetSocketAddress peer
                        ? peer.getAddress().getHostAddress()
                        : "",
                context.pipeline().get(SslHandler.class) != null);
        int bodyBytes = request.content().readableBytes();
        CompletableFuture.completedFuture(request)
                .thenCompose(sent -> dispatcher.answer(query(sent), sender, reply -> encode(reply, options)))
                .exceptionally(failure -> encode(reply(failure), options))
                .thenAccept(response -> {
                    bodies.answered(bodyBytes);
                    dispatcher.rules().protect(response.headers(), response.status(), sender);
                    send(context, options, response);
                })
                .exceptionally(failure -> {
                    LOG.error("cannot send a response", failure);
                    context.close();
                    return null;
                });
    }

    private static Query query(FullHttpRequest request) {
        if (request.decoderResult().isFailure()) {
            boolean tooLong = request.decoderResult().cause() instanceof TooLongFrameException;
            throw new HttpException(
                    tooLong ? HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE : HttpResponseStatus.BAD_REQUEST,
                    tooLong ? "the address or the headers are too long" : "this is not an HTTP request");
        }
        if (!ByteBufUtil.isText(request.content(), StandardCharsets.UTF_8)) {
            throw HttpException.badRequest("the body is not UTF-8");
        }
        HttpMethod method = request.method().equals(HttpMethod.HEAD) ? HttpMethod.GET : request.method();
        return Query.parse(request.uri()).with(method.name(), request.content().toString(StandardCharsets.UTF_8));
    }

    private static FullHttpResponse encode(Reply reply, ResponseOptions options) {
        ByteBuf body = Unpooled.buffer();
        try (OutputStream bytes = new ByteBufOutputStream(body);
                OutputStream out = options.compressed() ? new FastGzip(bytes) : bytes) {
            reply.body().writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, reply.status(), body);
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, reply.contentType())
                .set(HttpHeaderNames.CONTENT_LENGTH, body.readableBytes())
                .set(HttpHeaderNames.VARY, HttpHeaderNames.ACCEPT_ENCODING);
        reply.headers().forEach(response.headers()::set);
        if (options.compressed()) {
            response.headers().set(HttpHeaderNames.CONTENT_ENCODING, HttpHeaderValues.GZIP);
        }
        if (!reply.missing().isEmpty()) {
            response.headers()
                    .set(
                            "moldau-missing-brokers",
                            reply.missing().stream().map(String::valueOf).collect(Collectors.joining(",")));
        }
        return response;
    }

    /** Uses the fastest level, which already shrinks metrics twentyfold. */
    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(OutputStream out) throws IOException {
            super(out, 8 << 10);
            def.setLevel(1);
        }
    }

    private static Reply reply(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof HttpException e) {
            return e.reply();
        }
        if (cause instanceof NotFoundException) {
            return Reply.error(HttpResponseStatus.NOT_FOUND, cause.getMessage());
        }
        if (cause instanceof ApiException e) {
            return Reply.error(status(e), e.getMessage());
        }
        if (cause instanceof ConsumeException e && isDenial(e)) {
            return Reply.error(HttpResponseStatus.FORBIDDEN, e.getMessage());
        }
        if (cause instanceof UnreachableException || cause instanceof ConsumeException) {
            return Reply.error(HttpResponseStatus.SERVICE_UNAVAILABLE, cause.getMessage());
        }
        if (cause instanceof RejectedExecutionException) {
            return Reply.error(HttpResponseStatus.SERVICE_UNAVAILABLE, "too many requests are waiting already");
        }
        LOG.error("cannot answer a request", cause);
        return Reply.error(HttpResponseStatus.INTERNAL_SERVER_ERROR, "the broker's log has the reason");
    }

    /** A consumer passes on the text of the broker's error, and not its code. */
    private static boolean isDenial(ConsumeException failure) {
        return failure.reason() == ConsumeException.Reason.REFUSED
                && String.valueOf(failure.getMessage()).endsWith(ErrorCode.TOPIC_AUTHORIZATION_FAILED.message());
    }

    private static HttpResponseStatus status(ApiException refused) {
        if (refused.error().isDenial()) {
            return HttpResponseStatus.FORBIDDEN;
        }
        return switch (refused.error()) {
            case UNKNOWN_TOPIC_OR_PARTITION, GROUP_ID_NOT_FOUND -> HttpResponseStatus.NOT_FOUND;
            case INVALID_TOPIC_EXCEPTION, INVALID_GROUP_ID, INVALID_REQUEST -> HttpResponseStatus.BAD_REQUEST;
            default -> HttpResponseStatus.SERVICE_UNAVAILABLE;
        };
    }

    private void send(ChannelHandlerContext context, ResponseOptions options, FullHttpResponse response) {
        int size = response.content().readableBytes();
        if (!limits.addPending(size)) {
            context.close();
            return;
        }
        HttpUtil.setKeepAlive(response, options.keepAlive());
        context.writeAndFlush(response).addListener((ChannelFutureListener) written -> {
            limits.removePending(size);
            busy = false;
            limits.answered(this);
            if (options.keepAlive() && written.isSuccess()) {
                restartTimeout(context);
                answerNext(context);
            } else {
                context.close();
            }
        });
    }

    /** A client that goes away, or sends something other than HTTP, is not a defect. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.debug("closing a connection", cause);
        context.close();
    }
}
