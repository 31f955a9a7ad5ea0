package io.moldau.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;

/** A request that is answered with an error; the message tells the client what is wrong. */
final class HttpException extends RuntimeException {

    private final HttpResponseStatus status;
    private final transient Map<String, String> headers;

    HttpException(HttpResponseStatus status, String message) {
        this(status, message, Map.of());
    }

    /** @param headers further ones of the response */
    HttpException(HttpResponseStatus status, String message, Map<String, String> headers) {
        super(message);
        this.status = status;
        this.headers = headers;
    }

    static HttpException badRequest(String message) {
        return new HttpException(HttpResponseStatus.BAD_REQUEST, message);
    }

    static HttpException notFound(String message) {
        return new HttpException(HttpResponseStatus.NOT_FOUND, message);
    }

    Reply reply() {
        Reply reply = Reply.error(status, getMessage());
        for (Map.Entry<String, String> header : headers.entrySet()) {
            reply = reply.with(header.getKey(), header.getValue());
        }
        return reply;
    }

    HttpResponseStatus status() {
        return status;
    }
}
