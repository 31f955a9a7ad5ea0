package io.moldau.protocol.security;

import io.moldau.protocol.runtime.Background;
import java.util.function.Supplier;

/**
 * How one end encrypts its connections.
 *
 * @param context the keys and certificates for the next connection; any thread may call
 * @param handshakes computes signatures and key agreements, which take milliseconds
 */
public record Tls(Supplier<TlsContext> context, Background handshakes) {}
