package io.moldau.plugin;

import com.example.plugins.RecordingTokens;
import io.moldau.process.Limits;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthenticationException;

/** Logs in with Kafka's client, and tells what came of it. */
final class Logins {
    /** The client is a super user, or the broker has no authorizer. */
    static final String ADMITTED = "admitted";

    static final String OAUTH_MODULE = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required ";

    private Logins() {}

    /** The credentials that {@link RecordingTokens} makes from these JAAS options. */
    static Map<String, String> oauth(String options) {
        return Map.of(
                "sasl.mechanism",
                "OAUTHBEARER",
                "sasl.login.callback.handler.class",
                RecordingTokens.class.getName(),
                "sasl.jaas.config",
                OAUTH_MODULE + options + " lifetime=\"3600000\";");
    }

    static Admin admin(Map<String, Object> settings) {
        Map<String, Object> patient = new HashMap<>(settings);
        patient.put("default.api.timeout.ms", Limits.HANG_MS);
        return Admin.create(patient);
    }

    /** {@link #ADMITTED}, {@code without rights}, or {@code refused: } and the broker's message. */
    static String attempt(Map<String, Object> settings) throws InterruptedException, ExecutionException {
        try (Admin admin = admin(settings)) {
            return admin.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true))
                            .authorizedOperations()
                            .get()
                            .contains(AclOperation.ALTER)
                    ? ADMITTED
                    : "without rights";
        } catch (ExecutionException e) {
            if (e.getCause() instanceof AuthenticationException refusal) {
                return "refused: " + refusal.getMessage();
            }
            throw e;
        }
    }
}
