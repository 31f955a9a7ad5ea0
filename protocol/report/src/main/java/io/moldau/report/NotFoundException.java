package io.moldau.report;

/** A topic or a group that a user has named does not exist. The message suggests what to do. */
public final class NotFoundException extends RuntimeException {
    NotFoundException(String message) {
        super(message);
    }
}
