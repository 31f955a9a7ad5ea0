package io.moldau.broker.log.disk;

import java.io.IOException;

/**
 * The disk may have lost bytes that were written, but not forced: a sync failed, after which the kernel drops the pages
 * that it could not write, or the device is gone.
 */
public final class WritesLostException extends IOException {

    public WritesLostException(String message) {
        super(message);
    }

    public WritesLostException(String message, Throwable cause) {
        super(message, cause);
    }
}
