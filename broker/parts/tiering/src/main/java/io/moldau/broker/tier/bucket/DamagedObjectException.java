package io.moldau.broker.tier.bucket;

import java.io.IOException;

/** An object in the bucket is not what was written. */
public final class DamagedObjectException extends IOException {
    private static final long serialVersionUID = 1;

    public DamagedObjectException(String key, String reason) {
        super(key + " is damaged: " + reason);
    }
}
