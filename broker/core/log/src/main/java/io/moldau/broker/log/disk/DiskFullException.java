package io.moldau.broker.log.disk;

import java.io.IOException;

/** A write failed because the volume, or the quota on it, is full. */
public final class DiskFullException extends IOException {

    public DiskFullException(String message) {
        super(message);
    }

    public DiskFullException(String message, Throwable cause) {
        super(message, cause);
    }
}
