package com.example.plugins;

import java.io.IOException;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.sasl.AuthorizeCallback;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerExtensionsValidatorCallback;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/**
 * A server's handler for every mechanism. A password is the name and {@code -directory}; a token is a name, a dot and its
 * expiry. It throws for the user {@code broken}, and hangs for {@code stuck}.
 */
public final class RecordingHandler implements AuthenticateCallbackHandler {
    private static final Recorder CALLS = new Recorder("handler");

    private String mechanism;

    @Override
    public void configure(Map<String, ?> configs, String configured, List<AppConfigurationEntry> entries) {
        mechanism = configured;
        CALLS.record(
                "configure",
                mechanism,
                configs.get("directory.url"),
                configs.get("sasl.enabled.mechanisms"),
                entries.get(0).getLoginModuleName(),
                new TreeMap<>(entries.get(0).getOptions()).keySet());
    }

    @Override
    public void handle(Callback[] callbacks) throws IOException, UnsupportedCallbackException {
        String user = null;
        for (Callback callback : callbacks) {
            if (callback instanceof NameCallback name) {
                user = lookUp(name.getDefaultName());
            } else if (callback instanceof PlainAuthenticateCallback plain) {
                plain.authenticated(new String(plain.password()).equals(user + "-directory"));
            } else if (callback instanceof ScramCredentialCallback scram) {
                scram.scramCredential(formatter().generateCredential(user + "-directory", 4096));
            } else if (callback instanceof OAuthBearerValidatorCallback validation) {
                validate(validation);
            } else if (callback instanceof OAuthBearerExtensionsValidatorCallback extensions) {
                Map<String, String> sent =
                        new TreeMap<>(extensions.inputExtensions().map());
                CALLS.record("extensions", extensions.token().principalName(), sent);
                if ("closed".equals(sent.get("tenant"))) {
                    extensions.error("tenant", "is closed");
                } else if (sent.containsKey("tenant")) {
                    extensions.valid("tenant");
                }
            } else if (callback instanceof AuthorizeCallback kerberos) {
                kerberos.setAuthorized(true);
                kerberos.setAuthorizedID(lookUp(kerberos.getAuthenticationID()));
            } else {
                throw new UnsupportedCallbackException(callback);
            }
        }
    }

    private ScramFormatter formatter() throws IOException {
        try {
            return new ScramFormatter(ScramMechanism.forMechanismName(mechanism));
        } catch (NoSuchAlgorithmException e) {
            throw new IOException(e);
        }
    }

    private void validate(OAuthBearerValidatorCallback validation) throws IOException {
        String[] parts = validation.tokenValue().split("\\.", -1);
        String user = lookUp(parts[0]);
        long expiresMs = Long.parseLong(parts[1]);
        if (expiresMs < System.currentTimeMillis()) {
            validation.error("invalid_token", null, null);
        } else {
            validation.token(new BasicOAuthBearerToken(validation.tokenValue(), Set.of("all"), expiresMs, user, null));
        }
    }

    private String lookUp(String user) throws IOException {
        CALLS.record("handle", mechanism, user);
        while (user.equals("stuck") && !Thread.currentThread().isInterrupted()) {
            LockSupport.park();
        }
        if (user.equals("broken")) {
            throw new IOException("hunter2");
        }
        return user;
    }

    @Override
    public void close() {
        CALLS.record("close", mechanism);
    }
}
