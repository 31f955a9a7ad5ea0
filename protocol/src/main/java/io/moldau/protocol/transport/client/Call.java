package io.moldau.protocol.transport.client;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.ApiMessage;
import java.util.function.IntFunction;

/**
 * A request that is built when the broker's versions are known.
 *
 * @param api the API of the request
 * @param minVersion the lowest version the caller can use
 * @param maxVersion the highest version the caller can use; one above {@link ApiKey#highestOlderVersion} is used only
 *     if {@code minVersion} is above that too
 * @param request builds the request for the chosen version
 * @param responseType class of the response
 * @param timeoutMs from sending to the response, more than 0
 * @param expectsResponse false for a request that is never answered, such as Produce with acks=0
 * @param callback receives the result
 */
public record Call<R extends ApiMessage>(
        ApiKey api,
        int minVersion,
        int maxVersion,
        IntFunction<? extends ApiMessage> request,
        Class<R> responseType,
        int timeoutMs,
        boolean expectsResponse,
        RpcCallback<R> callback) {

    /** A call in the highest version that this client and the broker support. */
    public static <R extends ApiMessage> Call<R> of(
            ApiMessage request, Class<R> responseType, int timeoutMs, RpcCallback<R> callback) {
        ApiKey api = request.apiKey();
        return new Call<>(
                api,
                api.lowestVersion(),
                api.highestVersion(),
                version -> request,
                responseType,
                timeoutMs,
                true,
                callback);
    }

    /** The same call limited to a range of versions. */
    public Call<R> withVersions(int lowest, int highest) {
        return new Call<>(api, lowest, highest, request, responseType, timeoutMs, expectsResponse, callback);
    }

    /** The same call for a request that gets no response: {@link RpcCallback#onSent} ends it. */
    public Call<R> oneWay() {
        return new Call<>(api, minVersion, maxVersion, request, responseType, timeoutMs, false, callback);
    }

    /** The newer versions name topics by id or report other errors, so a caller has to ask for them. */
    int highestUsable() {
        return minVersion > api.highestOlderVersion() ? maxVersion : Math.min(maxVersion, api.highestOlderVersion());
    }

    void answer(ApiMessage response, int version) {
        callback.onResponse(responseType.cast(response), version);
    }

    void fail(RpcFailure failure) {
        callback.onFailure(failure);
    }
}
