package io.moldau.protocol.message;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.wire.Message;
import java.util.function.IntConsumer;

/** The body of a request or a response. */
public interface ApiMessage extends Message {

    ApiKey apiKey();

    /** Passes on every error code in the message, NONE included: the top-level code and all nested ones. */
    default void errorCodes(IntConsumer each) {}

    /** How long the broker mutes the connection after this response (KIP-219); 0 if the message has no such field. */
    default int throttleTimeMs() {
        return 0;
    }

    /** This response with another {@link #throttleTimeMs}; the message itself if it has no such field. */
    default ApiMessage withThrottleTimeMs(int delayMs) {
        return this;
    }
}
