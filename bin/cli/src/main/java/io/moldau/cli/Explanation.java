package io.moldau.cli;

import io.moldau.admin.UnreachableException;
import io.moldau.broker.StartupException;
import io.moldau.broker.maintenance.recover.RecoveryException;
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
        if (cause instanceof UnreachableException) {
            return cause.getMessage() + "\nStart one with: moldau dev\nor name another with: --bootstrap host:port"
                    + "\nA listener with TLS or SASL needs client properties: --config FILE";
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
        BindException bindFailure = find(BindException.class, cause);
        return bindFailure == null
                ? cause
                : new Failure(
                        "cannot listen: " + bindFailure.getMessage()
                                + "\nAnother broker may be running: stop it with moldau broker stop, or choose another"
                                + " port",
                        bindFailure);
    }

    private static <T extends Throwable> @Nullable T find(Class<T> type, Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (type.isInstance(cause)) {
                return type.cast(cause);
            }
        }
        return null;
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
