package io.moldau.protocol.security;

import io.moldau.config.ConfigException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;

/**
 * Maps the subject of a client's certificate to a user, by {@code ssl.principal.mapping.rules} (KIP-371). Immutable.
 */
public final class SslPrincipalRules {
    /** Up to the next slash that is not escaped. */
    private static final String PART = "((?:[^\\\\/]++|\\\\.)*+)/";

    private static final Pattern RULE =
            Pattern.compile("\\s*(?:(DEFAULT)|RULE:" + PART + PART + "([LU]?))?\\s*(?:,|$)");

    /** An escaped character, or a reference to a group. */
    private static final Pattern REFERENCE = Pattern.compile("\\\\.|\\$(\\d)");

    private final List<Function<String, Optional<String>>> rules = new ArrayList<>();

    /**
     * Parses comma-separated rules: {@code DEFAULT}, or {@code RULE:pattern/replacement/} and L or U for the case.
     *
     * @throws ConfigException if one is malformed
     */
    public SslPrincipalRules(String text) {
        Matcher next = RULE.matcher(text);
        for (int at = 0; at < text.length(); at = next.end()) {
            if (!next.region(at, text.length()).lookingAt()) {
                throw malformed(text.substring(at), "must be DEFAULT or RULE:pattern/replacement/[LU]");
            } else if (next.group(1) != null) {
                rules.add(Optional::of);
            } else if (next.group(2) != null) {
                try {
                    rules.add(rule(next.group(2), next.group(3), next.group(4)));
                } catch (IllegalArgumentException e) {
                    throw malformed(
                            next.group(),
                            String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
                }
            }
        }
    }

    private static ConfigException malformed(String rule, String problem) {
        return new ConfigException(List.of("ssl.principal.mapping.rules=" + rule + ": " + problem));
    }

    private static Function<String, Optional<String>> rule(String regex, String written, String letterCase) {
        Pattern pattern = Pattern.compile(regex);
        int groups = pattern.matcher("").groupCount();
        // As in Kafka, a reference to a group that the pattern lacks stands for itself.
        String replacement = REFERENCE
                .matcher(written)
                .replaceAll(
                        found -> found.group(1) != null && Integer.parseInt(found.group(1)) > groups ? "\\\\$0" : "$0");
        // The empty alternative always matches, so a malformed replacement fails here and not at a handshake.
        String unused = Pattern.compile("|" + regex).matcher("").replaceFirst(replacement);
        return subject -> Optional.of(pattern.matcher(subject))
                .filter(Matcher::matches)
                .map(match -> match.replaceAll(replacement))
                .map(name -> switch (letterCase) {
                    case "L" -> name.toLowerCase(Locale.ROOT);
                    case "U" -> name.toUpperCase(Locale.ROOT);
                    default -> name;
                });
    }

    /**
     * The user from the first rule that matches the subject in the form of RFC 2253; empty if none does, or if the
     * subject is too long for a rule.
     */
    public Optional<Principal> map(X500Principal subject) {
        try {
            return rules.stream()
                    .flatMap(rule -> rule.apply(subject.getName()).stream())
                    .findFirst()
                    .map(Principal::user);
        } catch (StackOverflowError e) {
            // The JDK recurses for each repetition of a group. A later rule must not name this client instead.
            return Optional.empty();
        }
    }
}
