package io.moldau.broker.plugin;

import io.moldau.protocol.security.EngineSource;

/**
 * A plug-in that makes the TLS engines of one listener, and follows changes of its settings by itself. Any thread; the
 * methods block for a bounded time.
 */
public interface EngineFactory extends EngineSource {

    /**
     * Lets the plug-in read its stores again, since a request has named them.
     *
     * @throws io.moldau.config.ConfigException if it keeps the present ones because of a problem
     */
    void reload();

    /** Called every few seconds, for a factory that can tell whether its files have changed. Logs its problems. */
    void poll();

    /** The listener is closed, or never opens. */
    void close();
}
