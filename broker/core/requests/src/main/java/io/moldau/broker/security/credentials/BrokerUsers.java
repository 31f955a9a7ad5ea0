package io.moldau.broker.security.credentials;

import io.moldau.config.BrokerConfig;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.membership.Feed;
import io.moldau.controller.store.ConfigWriter;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.protocol.security.ClientMechanism;
import io.moldau.protocol.security.ScramCredential;
import io.moldau.protocol.security.ScramCredentials;
import io.moldau.protocol.security.ScramMechanism;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The SCRAM users of brokers, from this broker's configuration: the stored credentials are in the quorum, which runs
 * only after the brokers have authenticated. Immutable.
 */
public final class BrokerUsers implements ScramCredentials {
    private final String mechanismName;
    private final Map<String, ScramCredential> users;

    /** Has no users unless brokers authenticate with SCRAM. Blocks. */
    public BrokerUsers(BrokerConfig config, Function<String, @Nullable ClientMechanism> loginOfListener) {
        Optional<ClientMechanism> mechanism = config.network()
                .interBroker()
                .filter(listener -> listener.security().hasSasl())
                .map(listener -> loginOfListener.apply(listener.listener()));
        this.mechanismName = mechanism.map(ClientMechanism::name).orElse("");
        this.users = mechanism.map(ClientMechanism::configuredUsers).orElse(Map.of());
    }

    /** Steps for the start of each session, which store the credentials that the store lacks. */
    public List<Feed> feeds(MetadataStore store) {
        return users.keySet().stream()
                .<Feed>map(user -> new Feed() {
                    @Override
                    public void start(Consumer<Outcome<Boolean>> done) {
                        storeIfAbsent(user, store, stored -> done.accept(stored.map(settings -> true)));
                    }

                    @Override
                    public void resume() {
                        // A failed start is repeated anyway.
                    }
                })
                .toList();
    }

    private void storeIfAbsent(String user, MetadataStore store, Consumer<Outcome<Map<String, String>>> done) {
        new ConfigWriter(store)
                .change(
                        ConfigEntity.user(user),
                        before -> {
                            Map<String, String> next = new TreeMap<>(before);
                            next.putIfAbsent(
                                    mechanismName,
                                    Objects.requireNonNull(users.get(user)).encode());
                            return next;
                        },
                        done);
    }

    @Override
    public @Nullable ScramCredential ofUser(ScramMechanism mechanism, String user) {
        return mechanism.mechanismName().equals(mechanismName) ? users.get(user) : null;
    }

    @Override
    public ScramCredentials.@Nullable Token ofToken(String tokenId) {
        return null;
    }
}
