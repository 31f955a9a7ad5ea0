package io.moldau.cli;

import io.moldau.admin.UnreachableException;
import io.moldau.broker.maintenance.recover.RecoveryException;
import io.moldau.broker.startup.StartupException;
import io.moldau.cli.common.Failure;
import io.moldau.config.ConfigException;
import io.moldau.consumer.ConsumeException;
import io.moldau.producer.ProduceException;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.report.NotFoundException;
import io.moldau.report.RefusalException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Explains to a user what failed and how to fix it. */
final class Explanation {

    private Explanation() {}

    /** One or more lines, without a stack trace. */
    static String of(Throwable failure) {
        Throwable cause = unwrap(failure);
        if (cause instanceof UnreachableException unreachable && unreachable.isAccepted()) {
            return cause.getMessage()
                    + (String.valueOf(cause.getMessage()).contains("at the first request")
                            ? "\nTry again, or name another broker with --bootstrap host:port"
                            : "\nName the client properties of that listener with --config FILE, or another address with --bootstrap host:port");
        }
        if (cause instanceof UnreachableException) {
            return cause.getMessage() + "\nStart one with: moldau dev\nor name another with: --bootstrap host:port";
        }
        if (cause instanceof ApiException refused) {
            return refused.getMessage() + advice(refused.error());
        }
        if (cause instanceof RefusalException
                || cause instanceof NotFoundException
                || cause instanceof ConfigException
                || cause instanceof StartupException
                || cause instanceof RecoveryException
                || cause instanceof ConsumeException
                || cause instanceof ProduceException) {
            return String.valueOf(cause.getMessage());
        }
        if (cause instanceof IOException) {
            return classAndMessage(cause);
        }
        return "unexpected " + classAndMessage(cause) + "\nThis is a defect. It happened at " + origin(cause);
    }

    private static Throwable unwrap(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null
                && (cause instanceof CompletionException
                        || cause instanceof ExecutionException
                        || cause instanceof UncheckedIOException)) {
            cause = cause.getCause();
        }
        String port = ofPort(cause);
        return port == null ? cause : new Failure(port, cause);
    }

    /** The outermost failure has the address, and the innermost the reason. Null if no port has failed. */
    private static @Nullable String ofPort(Throwable failure) {
        String problem = null;
        String reason = "";
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            reason = String.valueOf(cause.getMessage());
            if (problem == null && reason.contains("cannot listen on ")) {
                problem = reason;
            } else if (problem == null && cause instanceof BindException) {
                problem = "cannot listen: " + reason;
            }
        }
        return problem == null
                ? null
                : problem.replaceFirst("bind\\(\\.\\.\\) failed with error\\(-\\d+\\): ", "") + portAdvice(reason);
    }

    private static String portAdvice(String reason) {
        if (reason.contains("already in use")) {
            return "\nAnother broker may be running: stop it with moldau broker stop, or choose another port"
                    + "\nss -ltnp shows which process has a port; moldau dev takes --port, and a broker has its ports in listeners and moldau.http.port";
        }
        if (reason.contains("Permission denied")) {
            return "\nOnly root may listen on a port below 1024: choose a higher one";
        }
        return reason.contains("assign requested address") || reason.contains("not available")
                ? "\nNo interface of this machine has that address. The address under which others reach a broker belongs in advertised.listeners"
                : "";
    }

    private static String advice(ErrorCode error) {
        return switch (error) {
            case INVALID_REPLICATION_FACTOR ->
                "\nA topic cannot have more replicas than the cluster has brokers: --replication-factor";
            case TOPIC_AUTHORIZATION_FAILED,
                    GROUP_AUTHORIZATION_FAILED,
                    TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                    CLUSTER_AUTHORIZATION_FAILED -> "\nAsk an administrator for access";
            case SECURITY_DISABLED ->
                "\nStart the brokers with authorizer.class.name=kafka.security.authorizer.AclAuthorizer";
            case REQUEST_TIMED_OUT -> "\nThe request may have succeeded nevertheless: check before you repeat it";
            default -> "";
        };
    }

    /** The message alone may be just a path. */
    private static String classAndMessage(Throwable cause) {
        String message = cause.getMessage();
        return cause.getClass().getSimpleName() + (message == null ? "" : ": " + message);
    }

    private static String origin(Throwable cause) {
        StackTraceElement[] trace = cause.getStackTrace();
        return trace.length == 0 ? "an unknown place" : trace[0].toString();
    }
}
