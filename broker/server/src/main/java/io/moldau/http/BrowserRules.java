package io.moldau.http;

import io.moldau.config.HttpConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;

/** Keeps other sites, and whoever listens on the network, from using a visitor's browser. Immutable. */
record BrowserRules(HostCheck hosts, HttpConfig.Protection protection) {

    /** Allows scripts and styles from this origin only, and forbids framing. */
    private static final String CONTENT_POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
                    + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    /**
     * Checks a request.
     *
     * @param isPublic whether its route is
     * @throws HttpException to refuse or redirect it
     */
    void check(Query query, Sender sender, boolean isPublic) {
        String site = sender.header("sec-fetch-site");
        if ("cross-site".equals(site) && !"navigate".equals(sender.header("sec-fetch-mode"))) {
            throw new HttpException(
                    HttpResponseStatus.FORBIDDEN,
                    "pages of other sites may link to this one, and not load parts of it");
        }
        if (isPublic) {
            return;
        }
        if (!hosts.accepts(sender.header(HttpHeaderNames.HOST))) {
            throw new HttpException(
                    HttpResponseStatus.MISDIRECTED_REQUEST,
                    "this broker is not known as " + sender.host()
                            + ": use its address or its name in advertised.listeners, or add"
                            + " this one to moldau.http.names");
        }
        if (protection.hasTls() && !sender.isTls()) {
            throw useTls(query, sender);
        }
        if (!query.method().equals("GET") && !isSameOrigin(sender)) {
            throw new HttpException(HttpResponseStatus.FORBIDDEN, "pages of other origins may change nothing here");
        }
    }

    /** Only the first page redirects: a program that followed would go on sending its password in plain text. */
    private static HttpException useTls(Query query, Sender sender) {
        String message = "use https: this port serves only /health and /metrics without TLS";
        return query.path().isEmpty() && !sender.host().isEmpty()
                ? new HttpException(
                        HttpResponseStatus.TEMPORARY_REDIRECT,
                        message,
                        Map.of("location", "https://" + sender.host() + "/"))
                : new HttpException(HttpResponseStatus.FORBIDDEN, message);
    }

    /** Programs send neither header. The first one also holds behind a proxy that changes the host. */
    private static boolean isSameOrigin(Sender sender) {
        String site = sender.header("sec-fetch-site");
        String origin = sender.header(HttpHeaderNames.ORIGIN);
        return site != null
                ? site.equals("same-origin")
                : origin == null || origin.replaceFirst("^https?://", "").equalsIgnoreCase(sender.host());
    }

    /** Adds what each response tells a browser. */
    void protect(HttpHeaders response, HttpResponseStatus status, Sender sender) {
        response.set(HttpHeaderNames.CACHE_CONTROL, "no-store")
                .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, CONTENT_POLICY)
                .set("x-content-type-options", "nosniff")
                .set("x-frame-options", "DENY")
                .set("referrer-policy", "no-referrer")
                .set("permissions-policy", "camera=(), geolocation=(), microphone=()")
                .set("cross-origin-resource-policy", "same-origin");
        if (sender.isTls() || protection.isBehindTlsProxy()) {
            response.set("cross-origin-opener-policy", "same-origin");
        }
        // It binds all ports of a host, and a developer's machine has many without TLS.
        if (sender.isTls() && HostCheck.isRemoteName(sender.host())) {
            response.set("strict-transport-security", "max-age=31536000");
        }
        // A browser would show a dialog of its own, and keep the password beyond the logout.
        if (status.equals(HttpResponseStatus.UNAUTHORIZED) && !sender.isBrowser()) {
            response.set(HttpHeaderNames.WWW_AUTHENTICATE, "Basic realm=\"Moldau\", charset=\"UTF-8\"");
        }
    }
}
