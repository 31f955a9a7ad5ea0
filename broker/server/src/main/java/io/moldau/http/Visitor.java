package io.moldau.http;

import io.moldau.admin.Admin;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;

/**
 * Who sends a request. Resources read and change the cluster only as the visitor, so that the brokers enforce ACLs and
 * write the audit log. On a port without a login all visitors are one client. Thread-safe.
 */
interface Visitor {

    /** The sender of a request without a session. Each attempt to reach the cluster is refused. */
    Visitor NOBODY = new Visitor() {
        @Override
        public Admin admin() {
            throw unknown();
        }

        @Override
        public Map<String, String> clientProperties() {
            throw unknown();
        }

        @Override
        public String name() {
            throw unknown();
        }
    };

    /** The refusal of a request that needs a visitor and has none. */
    static HttpException unknown() {
        return new HttpException(
                HttpResponseStatus.UNAUTHORIZED, "log in first, at /api/v1/session or with HTTP Basic");
    }

    /**
     * A client that acts as this visitor. The port owns it and closes it when the session ends, so work that outlives a
     * request opens a client of its own.
     *
     * @throws HttpException as long as the cluster cannot be reached
     */
    Admin admin();

    /**
     * The properties with which a further client acts as this visitor. They hold secrets.
     *
     * @throws HttpException as long as the cluster cannot be reached
     */
    Map<String, String> clientProperties();

    /** The name that the visitor logged in with; empty on a port without a login. */
    String name();
}
