package io.moldau.broker.api;

import io.moldau.protocol.api.ApiKey;

/** Finds the API of a handler by the name of its class, which loads no message at the start. Any thread. */
final class HandlerApis extends ClassValue<ApiKey> {
    static final HandlerApis BY_NAME = new HandlerApis();

    private HandlerApis() {}

    @Override
    protected ApiKey computeValue(Class<?> handler) {
        String name = handler.getSimpleName().replace("Handler", "");
        for (ApiKey api : ApiKey.values()) {
            if (api.apiName().equals(name)) {
                return api;
            }
        }
        throw new IllegalArgumentException(handler + " is named after no API");
    }
}
