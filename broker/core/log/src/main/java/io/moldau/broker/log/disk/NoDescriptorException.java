package io.moldau.broker.log.disk;

import java.io.IOException;

/** The process or the machine has had no descriptor for a file for a long time. The disk has no fault. */
public final class NoDescriptorException extends IOException {

    public NoDescriptorException(String message, Throwable cause) {
        super(message, cause);
    }
}
