package io.moldau.http;

import io.netty.handler.codec.http.HttpResponseStatus;

/** A request that is answered with an error; the message tells the client what is wrong. */
final class HttpException extends RuntimeException {

    private final HttpResponseStatus status;

    HttpException(HttpResponseStatus status, String message) {
        super(message);
        this.status = status;
    }

    static HttpException badRequest(String message) {
        return new HttpException(HttpResponseStatus.BAD_REQUEST, message);
    }

    static HttpException notFound(String message) {
        return new HttpException(HttpResponseStatus.NOT_FOUND, message);
    }

    HttpResponseStatus status() {
        return status;
    }
}
