package io.moldau.broker.coordinator.group.common;

/**
 * The client of a request.
 *
 * @param clientId chosen by the client, any text
 * @param clientHost its address, such as {@code /127.0.0.1}
 * @param apiVersion the version of the request
 */
public record GroupCaller(String clientId, String clientHost, int apiVersion) {}
