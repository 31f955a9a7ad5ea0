package io.moldau.report;

/** A topic or a group that a user has named does not exist. The message suggests what to do. */
public final class NotFoundException extends RuntimeException {

    private final boolean isHidden;

    NotFoundException(String message) {
        this(message, false);
    }

    NotFoundException(String message, boolean isHidden) {
        super(message);
        this.isHidden = isHidden;
    }

    /** Whether ACLs keep the user from learning if it exists. */
    public boolean isHidden() {
        return isHidden;
    }
}
