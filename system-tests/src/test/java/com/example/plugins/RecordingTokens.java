package com.example.plugins;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.SaslExtensions;
import org.apache.kafka.common.security.auth.SaslExtensionsCallback;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;

/**
 * A login's handler, for brokers and clients, that makes the tokens of {@link RecordingHandler} from the JAAS options
 * {@code user} and {@code lifetime} (in milliseconds), or hands over the option {@code token}.
 */
public final class RecordingTokens implements AuthenticateCallbackHandler {
    private Map<String, ?> options;

    @Override
    public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
        options = entries.get(0).getOptions();
        record("configure " + mechanism);
    }

    @Override
    public void handle(Callback[] callbacks) {
        for (Callback callback : callbacks) {
            if (callback instanceof OAuthBearerTokenCallback request) {
                long nowMs = System.currentTimeMillis();
                long expiresMs = nowMs + Long.parseLong((String) options.get("lifetime"));
                String user = (String) options.get("user");
                String token = options.containsKey("token") ? (String) options.get("token") : user + "." + expiresMs;
                record("token");
                request.token(new BasicOAuthBearerToken(token, Set.of(), expiresMs, user, nowMs));
            } else if (callback instanceof SaslExtensionsCallback request) {
                Map<String, String> extensions = new HashMap<>();
                for (String name : List.of("tenant", "other")) {
                    if (options.get(name) instanceof String value) {
                        extensions.put(name, value);
                    }
                }
                request.extensions(new SaslExtensions(extensions));
            }
        }
    }

    private void record(String call) {
        if ("broker".equals(options.get("user"))) {
            new Recorder("tokens").record(call);
        }
    }

    @Override
    public void close() {
        record("close");
    }
}
