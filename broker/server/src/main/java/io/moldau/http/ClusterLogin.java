package io.moldau.http;

import io.moldau.admin.Admin;
import io.moldau.admin.ClusterAdmin;
import io.moldau.admin.Futures;
import io.moldau.broker.security.SecurityView;
import io.moldau.config.ClientConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.security.Principal;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Logs in by connecting to this broker as any client would: the port itself compares no password. */
final class ClusterLogin implements Login {

    private final Supplier<LoginListener> listener;
    private final Supplier<SecurityView> broker;
    private final boolean admitsHostAcls;

    /** @param broker throws {@link HttpException} until the broker serves clients */
    ClusterLogin(Supplier<LoginListener> listener, Supplier<SecurityView> broker, boolean admitsHostAcls) {
        this.listener = listener;
        this.broker = broker;
        this.admitsHostAcls = admitsHostAcls;
    }

    @Override
    public List<String> mechanisms() {
        return listener.get().mechanisms();
    }

    @Override
    public Account open(Credentials credentials) {
        Optional<Principal> tokenOwner = broker.get().ownerOfToken(credentials.user());
        LoginListener through = listener.get();
        for (String mechanism : attempts(through.mechanisms(), credentials.mechanism(), tokenOwner.isPresent())) {
            Map<String, String> properties =
                    through.clientProperties(new Credentials(mechanism, credentials.user(), credentials.password()));
            Optional<Principal> principal =
                    mechanism.equals(TOKEN) ? tokenOwner : Optional.of(Principal.user(credentials.user()));
            if (isAccepted(properties) && principal.isPresent()) {
                checkHosts(principal.get());
                return new Connected(principal.get(), properties);
            }
        }
        throw wrongCredentials();
    }

    private static List<String> attempts(List<String> offered, String wanted, boolean isToken) {
        if (wanted.isEmpty()) {
            return offered.stream()
                    .filter(mechanism -> mechanism.equals(TOKEN) == isToken)
                    .toList();
        }
        if (!offered.contains(wanted)) {
            throw HttpException.badRequest("the mechanism must be one of " + String.join(", ", offered));
        }
        return List.of(wanted);
    }

    /** With a new connection, since brokers leave those of a deleted user open. */
    private static boolean isAccepted(Map<String, String> properties) {
        try (ClusterAdmin probe = ClusterAdmin.of(ClientConfig.of(properties))) {
            Futures.await(probe.connect());
            return true;
        } catch (ApiException e) {
            if (e.error() != ErrorCode.SASL_AUTHENTICATION_FAILED) {
                throw e;
            }
            // Clients report a certificate that they do not trust with the same error.
            if (String.valueOf(e.getMessage()).contains("the TLS handshake has failed")) {
                throw new HttpException(
                        HttpResponseStatus.SERVICE_UNAVAILABLE,
                        "the console cannot connect to its broker; moldau.http.client.config may name another trust"
                                + " store: " + e.getMessage());
            }
            return false;
        }
    }

    /** Brokers see the console's address, so such an ACL could grant a visitor more than it would their own client. */
    private void checkHosts(Principal principal) {
        if (!admitsHostAcls && broker.get().hasHostAcls(principal)) {
            throw new HttpException(
                    HttpResponseStatus.FORBIDDEN,
                    "an ACL for " + principal + " names a host, or the authorizer is a plug-in, and brokers would see"
                            + " the address of the console instead of yours; moldau.http.login.host.acls.enable=true accepts that");
        }
    }

    private static HttpException wrongCredentials() {
        return new HttpException(HttpResponseStatus.UNAUTHORIZED, "the user or the password is wrong");
    }

    private final class Connected implements Account {

        private final Principal principal;
        private final Map<String, String> properties;
        private final Admin admin;

        Connected(Principal principal, Map<String, String> properties) {
            this.principal = principal;
            this.properties = properties;
            this.admin = ClusterAdmin.of(ClientConfig.of(properties));
        }

        @Override
        public Admin admin() {
            return admin;
        }

        @Override
        public Map<String, String> clientProperties() {
            return properties;
        }

        @Override
        public String name() {
            return principal.name();
        }

        @Override
        public void verify() {
            if (!isAccepted(properties)) {
                throw wrongCredentials();
            }
            checkHosts(principal);
        }

        @Override
        public void close() {
            admin.close();
        }
    }
}
