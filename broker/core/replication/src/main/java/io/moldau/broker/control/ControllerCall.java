package io.moldau.broker.control;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.ApiMessage;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A request from this broker to the controller.
 *
 * @param minVersion the lowest version that can carry it
 * @param request makes the message for the version that is used
 * @param ifUnsupported the answer if the controller knows none of the versions; null to wait for one that does
 */
record ControllerCall(
        ApiKey api,
        int minVersion,
        int maxVersion,
        IntFunction<ApiMessage> request,
        @Nullable ApiMessage ifUnsupported) {

    /** The same message in every supported version. */
    static ControllerCall of(ApiMessage request) {
        ApiKey api = request.apiKey();
        return new ControllerCall(api, api.lowestVersion(), api.highestVersion(), version -> request, null);
    }

    /** The same call, with an answer for a controller that is too old for it. */
    ControllerCall orElse(ApiMessage answer) {
        return new ControllerCall(api, minVersion, maxVersion, request, answer);
    }
}
