package com.example.plugins;

import java.util.List;
import java.util.Map;
import javax.security.auth.Subject;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.LoginContext;
import javax.security.auth.login.LoginException;
import org.apache.kafka.common.security.authenticator.DefaultLogin;
import org.apache.kafka.common.security.authenticator.SaslClientCallbackHandler;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/** A login whose module knows the password that {@link RecordingHandler} expects of the option {@code user}. */
public final class DirectoryLogin extends DefaultLogin {
    private static final Recorder CALLS = new Recorder("login");

    @Override
    public LoginContext login() throws LoginException {
        CALLS.record("login");
        return super.login();
    }

    @Override
    public void close() {
        CALLS.record("close");
    }

    /** For SCRAM. */
    public static final class Module extends ScramLoginModule {
        @Override
        public void initialize(Subject subject, CallbackHandler handler, Map<String, ?> state, Map<String, ?> options) {
            String user = (String) options.get("user");
            CALLS.record("module", user);
            super.initialize(subject, handler, state, Map.of("username", user, "password", user + "-directory"));
        }
    }

    /** Kafka's, with a record. */
    public static final class Handler extends SaslClientCallbackHandler {
        @Override
        public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
            CALLS.record("client", mechanism, entries.get(0).getLoginModuleName());
            super.configure(configs, mechanism, entries);
        }
    }
}
