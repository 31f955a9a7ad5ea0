package io.moldau.config;

import java.util.List;
import java.util.regex.Pattern;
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
        boolean allowsActions,
        Protection protection) {

    private static final Pattern LOOPBACK = Pattern.compile("(?i)localhost|127(\\.\\d+){3}|\\[?(::|(0+:){7})1]?");

    /**
     * How the port protects its visitors and the cluster.
     *
     * @param isBehindTlsProxy whether browsers reach it only through a proxy that ends TLS
     * @param admitsHostAcls whether users may log in whose ACLs name hosts
     * @param sessionIdleMs how long a session lasts without a request
     * @param sessionMaxMs how long it lasts at most
     */
    public record Protection(
            boolean hasTls,
            boolean isBehindTlsProxy,
            boolean hasLogin,
            boolean admitsHostAcls,
            long sessionIdleMs,
            long sessionMaxMs) {

        /** Neither TLS nor a login. */
        public static final Protection NONE = new Protection(false, false, false, false, 0, 0);

        /** Whether browsers reach the port with TLS. */
        public boolean isEncrypted() {
            return hasTls || isBehindTlsProxy;
        }
    }

    /** A port that only reads, without TLS and without a login. */
    public HttpConfig(
            @Nullable HostPort address, List<String> names, boolean showsMessages, @Nullable String clientFile) {
        this(address, names, showsMessages, clientFile, false, Protection.NONE);
    }

    static HttpConfig of(Settings settings, ConfigValidation validation) {
        HttpConfig config = new HttpConfig(
                settings.isSet("moldau.http.port")
                        ? new HostPort(settings.getString("moldau.http.host"), settings.getInt("moldau.http.port"))
                        : null,
                settings.getList("moldau.http.names"),
                settings.getBoolean("moldau.http.messages.enable"),
                settings.findString("moldau.http.client.config"),
                settings.getBoolean("moldau.http.actions.enable"),
                new Protection(
                        settings.getBoolean("moldau.http.ssl.enable"),
                        settings.getBoolean("moldau.http.proxy.ends.tls"),
                        settings.getBoolean("moldau.http.login.enable"),
                        settings.getBoolean("moldau.http.login.host.acls.enable"),
                        settings.getLong("moldau.http.session.idle.ms"),
                        settings.getLong("moldau.http.session.max.ms")));
        Protection protection = config.protection();
        if (config.isExposed() && protection.hasLogin() && !protection.isEncrypted()) {
            validation.problem("moldau.http.login.enable=true: passwords would cross the network in plain text; set"
                    + " moldau.http.ssl.enable=true, or moldau.http.proxy.ends.tls=true behind such a proxy");
        }
        if (config.isExposed()
                && config.allowsActions()
                && !protection.hasLogin()
                && !settings.getBoolean("moldau.http.actions.without.login")) {
            validation.problem("moldau.http.actions.enable=true: whoever reaches the port from another machine could"
                    + " change the cluster; set moldau.http.login.enable=true, or accept that with"
                    + " moldau.http.actions.without.login=true");
        }
        return config;
    }

    /** Whether other machines may reach the port: at its address, or through a proxy on this one. */
    public boolean isExposed() {
        return address != null
                && (!LOOPBACK.matcher(address.host()).matches()
                        || names.stream().anyMatch(name -> !name.isEmpty())
                        || protection.isBehindTlsProxy());
    }
}
