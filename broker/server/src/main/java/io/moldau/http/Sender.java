package io.moldau.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a request says about where it comes from. Resources never see it.
 *
 * @param address the IP address of the connection's other end
 * @param isTls whether this connection is encrypted
 */
record Sender(HttpHeaders headers, String address, boolean isTls) {

    @Nullable
    String header(CharSequence name) {
        return headers.get(name);
    }

    /** The name and perhaps the port under which the client knows this site; empty if it does not say. */
    String host() {
        return Objects.requireNonNullElse(header(HttpHeaderNames.HOST), "");
    }

    /** Browsers add this header for each site that they would send a password to, and no page can remove it. */
    boolean isBrowser() {
        return headers.contains("sec-fetch-mode");
    }

    /** Leaves out the headers, which hold secrets. */
    @Override
    public String toString() {
        return address;
    }
}
