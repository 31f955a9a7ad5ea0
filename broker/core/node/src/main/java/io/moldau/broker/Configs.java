package io.moldau.broker;

import io.moldau.broker.log.store.LogStore;
import io.moldau.broker.metadata.CurrentBrokerConfig;
import io.moldau.broker.metadata.GroupConfigs;
import io.moldau.broker.metadata.NamedSettings;
import io.moldau.broker.metadata.StoredConfigs;
import io.moldau.broker.metadata.TopicConfigs;
import io.moldau.broker.network.SocketServer;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.quota.ReplicationQuotas;
import io.moldau.broker.startup.StartupSteps;
import io.moldau.config.BrokerConfig;
import io.moldau.config.PasswordEncoder;
import io.moldau.config.Settings;
import io.moldau.config.TopicConfig;
import io.moldau.controller.active.Controller;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.membership.BrokerLifecycle;
import io.moldau.controller.store.ConfigWriter;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.NamedSettingsNode;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The part of a broker's graph that applies dynamic settings: the stored settings, and the
 * configurations derived from them.
 */
public record Configs(
        StoredConfigs stored,
        CurrentBrokerConfig broker,
        TopicConfigs topics,
        NamedSettings ofGroups,
        GroupConfigs groups,
        NamedSettings subscriptions) {

    /** @param stored holds the stored settings of this broker and of all brokers, and receives their changes */
    static Configs of(int brokerId, BrokerConfig properties, StoredConfigs stored, MetadataStore store) {
        CurrentBrokerConfig broker = new CurrentBrokerConfig(brokerId, properties, stored);
        NamedSettings ofGroups = new NamedSettings(store, NamedSettingsNode.GROUPS);
        return new Configs(
                stored,
                broker,
                new TopicConfigs(broker, stored),
                ofGroups,
                new GroupConfigs(broker.get().settings(), ofGroups),
                new NamedSettings(store, NamedSettingsNode.SUBSCRIPTIONS));
    }

    /** Follows the settings of groups and subscriptions. The broker registers only when it has read them. */
    Configs followNamed(BrokerLifecycle membership) {
        membership.watch(ofGroups, () -> {});
        membership.watch(subscriptions, () -> {});
        return this;
    }

    /**
     * Re-encrypts the passwords that this broker has stored under {@code password.encoder.old.secret}; at its start.
     */
    CompletableFuture<Configs> reencodePasswords(int brokerId, BrokerPorts ports) {
        Settings settings = broker.get().settings();
        if (!settings.isSet("password.encoder.old.secret")) {
            return CompletableFuture.completedFuture(this);
        }
        ConfigEntity own = ConfigEntity.broker(brokerId);
        return StartupSteps.inBackground(
                        ports.threads().background(),
                        ports.controllerLoop(),
                        () -> new PasswordEncoder(settings).reencoded(stored.of(own), ports.random()))
                .thenCompose(replacements -> StartupSteps.<Map<String, String>>storeRequest(done ->
                        new ConfigWriter(ports.store()).change(own, before -> replaced(before, replacements), done)))
                .thenApply(written -> this);
    }

    private static Map<String, String> replaced(Map<String, String> settings, Map<String, String> replacements) {
        Map<String, String> next = new TreeMap<>(settings);
        next.replaceAll((name, value) -> replacements.getOrDefault(value, value));
        return next;
    }

    /** Passes the settings of topics and brokers to the controller. Credentials stay out of its image. */
    void applyTo(Controller controller) {
        stored.listen((entity, config) -> {
            if (!entity.kind().isOfClients()) {
                // The controller creates or overwrites a node by what it hears here.
                controller.onConfig(entity, stored.isSubstituted(entity) ? Optional.empty() : config);
            }
        });
    }

    /** Applies the current settings, and each later change, to replicas, logs, quotas and connections. */
    void applyTo(Partitions partitions, LogStore logs, ReplicationQuotas quotas, SocketServer server) {
        stored.listen(server.quotas());
        broker.listen(config -> {
            quotas.limitTo(config.throttle());
            logs.configure(config.storage().cleaner());
            server.limitTo(config.network());
        });
        topics.listen(new TopicConfigs.Listener() {
            @Override
            public void onTopic(String topic, TopicConfig config) {
                partitions.configure(topic, config);
            }

            @Override
            public void onAllTopics() {
                partitions.configure(topics::of);
            }
        });
    }
}
