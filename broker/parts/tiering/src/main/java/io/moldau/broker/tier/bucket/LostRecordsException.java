package io.moldau.broker.tier.bucket;

import java.io.IOException;

/** The store answers, and lacks records that it should have. The message names their offsets. */
public final class LostRecordsException extends IOException {

    private static final long serialVersionUID = 1;

    public LostRecordsException(String message) {
        super(message);
    }
}
