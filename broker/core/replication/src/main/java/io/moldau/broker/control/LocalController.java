package io.moldau.broker.control;

import io.moldau.protocol.message.ApiMessage;
import java.util.function.Consumer;

/** Answers this broker's requests to the controller when the controller is in the same process. */
@FunctionalInterface
public interface LocalController {

    /**
     * Answers as a controller does over the network, and with NOT_CONTROLLER if this broker is not the controller.
     *
     * @param respond runs once, on any thread
     */
    void answer(ApiMessage request, Consumer<ApiMessage> respond);
}
