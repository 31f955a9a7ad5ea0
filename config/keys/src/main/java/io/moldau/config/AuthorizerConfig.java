package io.moldau.config;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings of authorisation.
 *
 * @param enabled whether ACLs are enforced; if not, every client may do everything
 * @param superUsers the principals that may do everything, such as {@code User:admin}
 * @param allowsIfNoAcl whether a resource to which no ACL applies is open to every client
 * @param plugin the class that decides instead of the stored ACLs, and reads the other two settings itself; or null
 */
public record AuthorizerConfig(
        boolean enabled,
        Set<String> superUsers,
        boolean allowsIfNoAcl,
        @Nullable String plugin) {

    /** The key of {@link #superUsers}. */
    public static final String SUPER_USERS = "super.users";

    /** The key of {@link #allowsIfNoAcl}. */
    public static final String ALLOW_IF_NO_ACL = "allow.everyone.if.no.acl.found";

    /** The key that names the authorizer. */
    public static final String CLASS = "authorizer.class.name";

    /** The authorizer classes of all Kafka versions; they make the same decisions. */
    static final List<String> CLASSES = List.of(
            "kafka.security.authorizer.AclAuthorizer",
            "kafka.security.auth.SimpleAclAuthorizer",
            "org.apache.kafka.metadata.authorizer.StandardAuthorizer");

    /** Settings without a plug-in. */
    public AuthorizerConfig(boolean enabled, Set<String> superUsers, boolean allowsIfNoAcl) {
        this(enabled, superUsers, allowsIfNoAcl, null);
    }

    /** Whether a value of {@link #CLASS} names a plug-in. */
    public static boolean isPlugin(String className) {
        return !className.isEmpty() && !CLASSES.contains(className);
    }

    static AuthorizerConfig of(Settings settings, ConfigValidation validation) {
        String name = settings.getString(CLASS);
        if (name.isEmpty()) {
            Stream.of(SUPER_USERS, ALLOW_IF_NO_ACL)
                    .filter(settings::isSet)
                    .forEach(key -> validation.warning(key + " has no effect without " + CLASS));
            return new AuthorizerConfig(false, Set.of(), false);
        }
        Set<String> superUsers = principals(settings.getString(SUPER_USERS));
        if (isPlugin(name)) {
            return new AuthorizerConfig(true, superUsers, settings.getBoolean(ALLOW_IF_NO_ACL), name);
        }
        String url = settings.findString("authorizer.zookeeper.url");
        if (url != null && !url.equals(settings.findString("zookeeper.connect"))) {
            validation.problem("authorizer.zookeeper.url=" + url
                    + ": Moldau reads ACLs at zookeeper.connect only; copy them there and remove the key");
        }
        if (!superUsers.stream().allMatch(principal -> principal.contains(":"))) {
            validation.problem(SUPER_USERS + "=" + settings.getString(SUPER_USERS)
                    + ": must be principals between semicolons, such as User:admin;User:broker");
        }
        return new AuthorizerConfig(true, superUsers, settings.getBoolean(ALLOW_IF_NO_ACL));
    }

    /** Splits a value of {@code super.users} at its semicolons; the names of certificates contain commas. */
    public static Set<String> principals(String value) {
        return Stream.of(value.split(";"))
                .map(String::strip)
                .filter(principal -> !principal.isEmpty())
                .collect(Collectors.toUnmodifiableSet());
    }
}
