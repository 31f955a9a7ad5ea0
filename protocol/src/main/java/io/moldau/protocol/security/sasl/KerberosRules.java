package io.moldau.protocol.security.sasl;

import io.moldau.config.ConfigException;
import io.moldau.protocol.security.AuthenticationException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Maps Kerberos principals to users by the first rule that applies, in the syntax of krb5.conf's {@code auth_to_local}
 * with Kafka's suffixes for lower and upper case. The rules see only names that a KDC has issued. Immutable.
 */
final class KerberosRules {
    static final String KEY = "sasl.kerberos.principal.to.local.rules";

    private static final Pattern PRINCIPAL =
            Pattern.compile("(?<primary>[^/@]*+)(?:/(?<instance>[^/@]*+))?@(?<realm>[^/@]*+)");
    private static final Pattern REFERENCE = Pattern.compile("\\$(\\d*)");
    private static final Pattern RULE = Pattern.compile("RULE:\\[(?<components>\\d{1,2}):(?<format>[^]]*)]"
            + "(?:\\((?<filter>[^)]*)\\))?"
            + "(?:s/(?<search>[^/]*)/(?<replacement>[^/]*)/(?<global>g)?)?"
            + "/?(?<letters>[LU]?)");

    @FunctionalInterface
    private interface Rule {
        /** The user for the realm and the components of a principal; empty if the rule does not apply. */
        Optional<String> apply(List<String> parts);
    }

    private final List<Rule> rules = new ArrayList<>();

    KerberosRules(List<String> texts, String defaultRealm) {
        Rule ofDefaultRealm = parts -> parts.get(0).equals(defaultRealm) ? Optional.of(parts.get(1)) : Optional.empty();
        for (String text : texts) {
            try {
                rules.add(text.equals("DEFAULT") ? ofDefaultRealm : parse(text));
            } catch (IllegalArgumentException e) {
                throw new ConfigException(KEY + ": " + text
                        + " is neither DEFAULT nor a valid RULE:[n:format](regex)s/regex/replacement/");
            }
        }
    }

    private static Rule parse(String text) {
        Matcher rule = RULE.matcher(text);
        if (!rule.matches()) {
            throw new IllegalArgumentException(text);
        }
        int components = Integer.parseInt(rule.group("components"));
        String format = rule.group("format");
        Pattern filter = Pattern.compile(Objects.requireNonNullElse(rule.group("filter"), "(?s).*"));
        UnaryOperator<String> substitution = substitution(rule);
        UnaryOperator<String> letters = switch (rule.group("letters")) {
            case "L" -> name -> name.toLowerCase(Locale.ROOT);
            case "U" -> name -> name.toUpperCase(Locale.ROOT);
            default -> UnaryOperator.identity();
        };
        return parts -> parts.size() == components + 1
                ? Optional.of(format(format, parts))
                        .filter(filter.asMatchPredicate())
                        .map(substitution)
                        .map(letters)
                : Optional.empty();
    }

    private static UnaryOperator<String> substitution(Matcher rule) {
        if (rule.group("search") == null) {
            return UnaryOperator.identity();
        }
        Pattern search = Pattern.compile(rule.group("search"));
        String replacement = rule.group("replacement");
        return rule.group("global") == null
                ? name -> search.matcher(name).replaceFirst(replacement)
                : name -> search.matcher(name).replaceAll(replacement);
    }

    private static String format(String format, List<String> parts) {
        return REFERENCE
                .matcher(format)
                .replaceAll(reference -> Matcher.quoteReplacement(parts.get(Integer.parseInt(reference.group(1)))));
    }

    /** The user for a principal such as {@code kafka/host@REALM}. */
    String userOf(String principal) throws AuthenticationException {
        Matcher name = PRINCIPAL.matcher(principal);
        if (!name.matches()) {
            throw unmapped(principal + " is not of the form primary/instance@REALM or primary@REALM");
        }
        List<String> parts = Stream.of("realm", "primary", "instance")
                .map(name::group)
                .filter(Objects::nonNull)
                .toList();
        try {
            return rules.stream()
                    .flatMap(rule -> rule.apply(parts).stream())
                    .findFirst()
                    .filter(user -> user.matches("[^/@]+"))
                    .orElseThrow(() -> unmapped(KEY + " gives no name without / and @ for " + principal));
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            // Kafka starts with such a rule, too, and refuses the principals that reach it.
            throw unmapped(KEY + " refers to a component or group that is missing for " + principal);
        }
    }

    private static AuthenticationException unmapped(String detail) {
        return SaslText.failure("the broker has no user name for this Kerberos principal", detail);
    }
}
