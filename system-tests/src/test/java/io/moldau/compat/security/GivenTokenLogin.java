package io.moldau.compat.security;

import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;

/** Logs in with the JWT in the JAAS option {@code token}: before KIP-768, applications bring such a handler. */
public final class GivenTokenLogin implements AuthenticateCallbackHandler {
    private record Token(String value, Set<String> scope, long lifetimeMs, String principalName, Long startTimeMs)
            implements OAuthBearerToken {}

    private String token = "";

    @Override
    public void configure(Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> entries) {
        token = String.valueOf(entries.get(0).getOptions().get("token"));
    }

    @Override
    public void handle(Callback[] callbacks) {
        long nowMs = System.currentTimeMillis();
        for (Callback callback : callbacks) {
            if (callback instanceof OAuthBearerTokenCallback request) {
                request.token(new Token(token, Set.of(), nowMs + 3_600_000, "application", nowMs));
            }
        }
    }

    @Override
    public void close() {}
}
