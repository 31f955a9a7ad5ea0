package io.moldau.config;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The keys that name classes for authentication, and Kafka's own classes for them, whose behaviour is built in. */
public final class AuthenticationClasses {
    /** Names the class that gives clients their principals. */
    public static final String BUILDER = "principal.builder.class";

    /** Names the class that checks the credentials of clients. */
    public static final String SERVER_HANDLER = "sasl.server.callback.handler.class";

    /** Names the class that gives a login its credentials. */
    public static final String LOGIN_HANDLER = "sasl.login.callback.handler.class";

    /** Names the class that logs in. */
    public static final String LOGIN = "sasl.login.class";

    /** Names the class that gives an exchange the credentials of the login. */
    public static final String CLIENT_HANDLER = "sasl.client.callback.handler.class";

    /** The keys of the client's end. */
    public static final List<String> OF_CLIENT = List.of(CLIENT_HANDLER, LOGIN_HANDLER, LOGIN);

    /** Kafka's handlers of unsigned tokens are not among them. */
    static final Set<String> BUILT_IN = Stream.of(
                    "authenticator.AbstractLogin$DefaultLoginCallbackHandler",
                    "authenticator.DefaultKafkaPrincipalBuilder",
                    "authenticator.DefaultLogin",
                    "authenticator.SaslClientCallbackHandler",
                    "authenticator.SaslServerCallbackHandler",
                    "kerberos.KerberosClientCallbackHandler",
                    "kerberos.KerberosLogin",
                    "oauthbearer.OAuthBearerLoginCallbackHandler",
                    "oauthbearer.OAuthBearerValidatorCallbackHandler",
                    "oauthbearer.internals.OAuthBearerRefreshingLogin",
                    "oauthbearer.internals.OAuthBearerSaslClientCallbackHandler",
                    "oauthbearer.secured.OAuthBearerLoginCallbackHandler",
                    "oauthbearer.secured.OAuthBearerValidatorCallbackHandler",
                    "plain.internals.PlainServerCallbackHandler",
                    "scram.internals.ScramServerCallbackHandler")
            .map(name -> "org.apache.kafka.common.security." + name)
            .collect(Collectors.toUnmodifiableSet());

    private AuthenticationClasses() {}

    /** The class that one of these keys names; null if it names none, or one that is built in. */
    public static @Nullable String plugIn(Settings settings, String key) {
        String name = settings.findString(key);
        return name == null || name.isEmpty() || BUILT_IN.contains(name) ? null : name;
    }
}
