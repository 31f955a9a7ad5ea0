package io.moldau.protocol.api;

/** The name and version that Moldau's clients send in ApiVersions requests (KIP-511). */
public final class ClientSoftware {

    public static final String NAME = "moldau";
    public static final String VERSION = "0.11.0";

    private ClientSoftware() {}
}
