package io.moldau.broker.maintenance.recover;

/** The given files or disks allow no recovery. The message is for the operator, and says what to do. */
public final class RecoveryException extends RuntimeException {

    RecoveryException(String message) {
        super(message);
    }

    RecoveryException(String message, Throwable cause) {
        super(message, cause);
    }
}
