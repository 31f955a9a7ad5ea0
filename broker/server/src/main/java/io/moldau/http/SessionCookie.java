package io.moldau.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.cookie.Cookie;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The cookie with the id of a session. Browsers keep cookies by host alone, so its name has the port that the browser
 * uses: two brokers on one host would otherwise log each other's visitors out.
 *
 * @param isSecure whether browsers reach the port with TLS
 */
record SessionCookie(boolean isSecure) {

    private static final Pattern PORT = Pattern.compile(":(\\d{1,5})$");

    Optional<String> read(Sender sender) {
        String name = name(sender);
        return sender.headers().getAll(HttpHeaderNames.COOKIE).stream()
                .flatMap(header -> ServerCookieDecoder.LAX.decodeAll(header).stream())
                .filter(cookie -> cookie.name().equals(name))
                .map(Cookie::value)
                .findFirst();
    }

    /** The value of Set-Cookie; the cookie ends with the browser. */
    String set(Sender sender, String id) {
        return name(sender) + "=" + id + "; Path=/; HttpOnly; SameSite=Strict" + (isSecure ? "; Secure" : "");
    }

    String clear(Sender sender) {
        return set(sender, "") + "; Max-Age=0";
    }

    private String name(Sender sender) {
        Matcher port = PORT.matcher(sender.host());
        return (isSecure ? "__Host-moldau" : "moldau") + (port.find() ? "-" + port.group(1) : "");
    }
}
