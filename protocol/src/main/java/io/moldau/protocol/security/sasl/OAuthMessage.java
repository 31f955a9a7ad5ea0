package io.moldau.protocol.security.sasl;

import io.moldau.protocol.security.AuthenticationException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The body of an OAUTHBEARER client's first message (RFC 7628, section 3.1), with extensions (KIP-342). */
final class OAuthMessage {
    /** Ends each pair. Alone, it acknowledges the broker's error. */
    static final String SEPARATOR = "\u0001";

    /** The b64token of RFC 6750, section 2.1. */
    static final Pattern TOKEN = Pattern.compile("[\\w.~+/-]++=*+");

    private static final Pattern AUTH = Pattern.compile("auth=(?i:bearer) ++(" + TOKEN + ")");
    private static final Pattern EXTENSION = Pattern.compile("(?!auth=)[A-Za-z]++=[ -~\t\r\n]*+");

    private OAuthMessage() {}

    /** Whether {@code name=value} may follow the token. */
    static boolean isExtension(String pair) {
        return EXTENSION.matcher(pair).matches();
    }

    static String body(String token, List<String> extensions) {
        return Stream.concat(Stream.of("auth=Bearer " + token), extensions.stream())
                .collect(Collectors.joining(SEPARATOR, SEPARATOR, SEPARATOR + SEPARATOR));
    }

    /** The access token. Extensions are not signed, so the broker checks their form and ignores them. */
    static String token(String body) throws AuthenticationException {
        if (body.length() > 3 && body.startsWith(SEPARATOR) && body.endsWith(SEPARATOR + SEPARATOR)) {
            List<String> others = Stream.of(body.substring(1, body.length() - 2).split(SEPARATOR, -1))
                    .filter(pair -> !isExtension(pair))
                    .limit(2)
                    .toList();
            Matcher auth = AUTH.matcher(others.size() == 1 ? others.get(0) : "");
            if (auth.matches()) {
                return auth.group(1);
            }
        }
        throw SaslText.failure("the message does not consist of one bearer token and extensions");
    }
}
