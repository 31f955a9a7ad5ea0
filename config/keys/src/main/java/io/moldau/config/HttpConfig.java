package io.moldau.config;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP port of a broker.
 *
 * @param address the bind address; null without an HTTP port
 * @param names host names that browsers may use, besides the bind address and the listeners' hosts
 * @param showsMessages whether it serves the records of topics
 * @param clientFile the file of client properties with which it reads the cluster; null for an anonymous client
 * @param allowsActions whether visitors may change the cluster
 */
public record HttpConfig(
        @Nullable HostPort address,
        List<String> names,
        boolean showsMessages,
        @Nullable String clientFile,
        boolean allowsActions) {

    /** A port that only reads. */
    public HttpConfig(@Nullable HostPort address, List<String> names, boolean showsMessages, @Nullable String clientFile) {
        this(address, names, showsMessages, clientFile, false);
    }

    static HttpConfig of(Settings settings) {
        return new HttpConfig(
                settings.isSet("moldau.http.port")
                        ? new HostPort(settings.getString("moldau.http.host"), settings.getInt("moldau.http.port"))
                        : null,
                settings.getList("moldau.http.names"),
                settings.getBoolean("moldau.http.messages.enable"),
                settings.findString("moldau.http.client.config"),
                settings.getBoolean("moldau.http.actions.enable"));
    }
}
