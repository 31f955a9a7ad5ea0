package io.moldau.protocol.security;

import io.moldau.protocol.runtime.Background;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * How one end encrypts its connections.
 *
 * @param context the keys and certificates for the next connection; any thread may call
 * @param handshakes computes signatures and key agreements, which take milliseconds
 * @param foreign if not null, it takes the place of both, and {@code context} throws
 */
public record Tls(
        Supplier<TlsContext> context,
        Background handshakes,
        @Nullable EngineSource foreign) {

    /** With the engines of a context. */
    public Tls(Supplier<TlsContext> context, Background handshakes) {
        this(context, handshakes, null);
    }

    /** With the engines of someone else. */
    public static Tls of(EngineSource foreign) {
        Supplier<TlsContext> none = () -> {
            throw new IllegalStateException("foreign engines have no context");
        };
        return new Tls(none, foreign.threadsFor(""), foreign);
    }
}
