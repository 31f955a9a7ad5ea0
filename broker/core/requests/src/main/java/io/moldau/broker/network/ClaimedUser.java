package io.moldau.broker.network;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the name in a client's first SASL message. Nothing has verified it: it only selects a lane. */
final class ClaimedUser {
    /** A loop reads no more of a message. */
    private static final int MAX_BYTES = 8 * 1024;

    private static final Pattern PLAIN = Pattern.compile("^[^\0]*+\0([^\0]{1,256}+)");
    private static final Pattern SCRAM = Pattern.compile("^[^,]*+,[^,]*+,n=([^,]{1,256}+)");
    private static final Pattern JWT = Pattern.compile("\1auth=\\w++ ++[\\w-]++\\.([\\w-]++)");
    private static final Pattern SUBJECT = Pattern.compile("\"sub\" ?: ?\"([^\"]{1,256}+)");

    private ClaimedUser() {}

    /** Empty if the message shows no name, as those of Kerberos and opaque tokens do not. */
    static Optional<String> of(String mechanism, byte[] message) {
        String text = new String(message, 0, Math.min(message.length, MAX_BYTES), ISO_8859_1);
        return switch (mechanism) {
            case "PLAIN" -> find(PLAIN, text);
            case "OAUTHBEARER" -> find(JWT, text).flatMap(claims -> find(SUBJECT, decoded(claims)));
            default -> mechanism.startsWith("SCRAM-") ? find(SCRAM, text) : Optional.empty();
        };
    }

    /** A single last character is no Base64. */
    private static String decoded(String base64) {
        int length = base64.length() - (base64.length() % 4 == 1 ? 1 : 0);
        return new String(Base64.getUrlDecoder().decode(base64.substring(0, length)), ISO_8859_1);
    }

    private static Optional<String> find(Pattern pattern, String text) {
        Matcher matcher = pattern.matcher(text);
        return matcher.find() ? Optional.of(matcher.group(1)) : Optional.empty();
    }
}
