package io.moldau.broker.api.configs;

import io.moldau.broker.api.Duplicates;
import io.moldau.broker.metadata.CurrentBrokerConfig;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.NamedSettings;
import io.moldau.broker.metadata.StoredConfigs;
import io.moldau.broker.network.authentication.SecurityChanges;
import io.moldau.broker.plugin.PluginChanges;
import io.moldau.broker.plugin.Plugins;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.config.TopicConfig;
import io.moldau.config.TopicTiering;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.store.ConfigNode;
import io.moldau.controller.store.ConfigWriter;
import io.moldau.controller.store.TransactionSize;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Changes settings. Any broker can: it writes to the store, which notifies all other brokers; on this broker the change
 * is in force before the response.
 */
public final class ConfigChanges {

    private final ConfigWriter writer;
    private final Loop storeLoop;
    private final StoredConfigs configs;
    private final CurrentBrokerConfig broker;
    private final int brokerId;
    private final MetadataCache metadata;
    private final SecurityChanges security;
    private final GroupAndClientConfigs others;
    private final PluginChanges plugins;
    private final TieringRules tiering;

    /** Changes settings through {@code writer} on {@code storeLoop}, for the broker with this id and configuration. */
    public ConfigChanges(
            ConfigWriter writer,
            Loop storeLoop,
            StoredConfigs configs,
            CurrentBrokerConfig broker,
            int brokerId,
            MetadataCache metadata,
            SecurityChanges security) {
        this(
                writer,
                storeLoop,
                configs,
                broker,
                brokerId,
                metadata,
                security,
                GroupAndClientConfigs.NONE,
                new PluginChanges(Plugins.NONE, storeLoop),
                TieringRules.NONE);
    }

    /** Changes the settings of groups and subscriptions as well, and asks plug-ins about those of brokers. */
    public ConfigChanges(
            ConfigWriter writer,
            Loop storeLoop,
            StoredConfigs configs,
            CurrentBrokerConfig broker,
            int brokerId,
            MetadataCache metadata,
            SecurityChanges security,
            GroupAndClientConfigs others,
            PluginChanges plugins,
            TieringRules tiering) {
        this.tiering = tiering;
        this.plugins = plugins;
        this.others = others;
        this.writer = writer;
        this.storeLoop = storeLoop;
        this.configs = configs;
        this.broker = broker;
        this.brokerId = brokerId;
        this.metadata = metadata;
        this.security = security;
    }

    /** A change of settings. */
    @FunctionalInterface
    public interface Edit {

        /**
         * The new overrides.
         *
         * @param before the stored overrides
         * @throws ApiException to refuse the change
         */
        Map<String, String> apply(ConfigValidator validator, Map<String, String> before);

        /** Sees all overrides whenever they have passed the checks, and may refuse them as {@link #apply} does. */
        default void inspect(Map<String, String> after) {}
    }

    /** The loop on which the store answers. */
    public Loop loop() {
        return storeLoop;
    }

    /**
     * Runs {@code change} for each resource of a request that the client may alter and names once; refuses the others.
     *
     * @param respond receives the results in the order of the request, on the store's loop
     */
    <T, R> void forEachAllowed(
            Map<ConfigResource, ApiException> denials,
            List<T> requested,
            Function<T, ConfigResource> resourceOf,
            BiConsumer<T, Consumer<Optional<ApiException>>> change,
            BiFunction<T, Optional<ApiException>, R> result,
            Consumer<List<R>> respond) {
        Set<ConfigResource> duplicates =
                Duplicates.in(requested.stream().map(resourceOf).toList());
        Gather.<T, R>each(
                storeLoop,
                requested,
                (each, done) -> {
                    ConfigResource resource = resourceOf.apply(each);
                    Consumer<Optional<ApiException>> answer = refusal -> done.accept(result.apply(each, refusal));
                    Optional<ApiException> denial = Optional.ofNullable(denials.get(resource));
                    if (denial.isPresent()) {
                        answer.accept(denial);
                    } else if (duplicates.contains(resource)) {
                        answer.accept(Optional.of(
                                new ApiException(ErrorCode.INVALID_REQUEST, "the request names this resource twice")));
                    } else {
                        change.accept(each, answer);
                    }
                },
                respond);
    }

    /**
     * Changes the settings of one resource.
     *
     * @param edit may run several times
     * @param validateOnly check the change without storing it
     * @param done receives the error, or nothing on success; at once or on the store's loop
     */
    public void change(
            ConfigResource resource, Edit edit, boolean validateOnly, Consumer<Optional<ApiException>> done) {
        Optional<NamedSettings> ofItsKind = others.ofType(resource.type());
        if (ofItsKind.isPresent()) {
            changeNamed(ofItsKind.get(), resource, edit, validateOnly, done);
            return;
        }
        ConfigEntity entity;
        ConfigValidator validator;
        Map<String, String> before;
        Map<String, String> after;
        Set<String> named;
        try {
            validator = validator(resource);
            entity =
                    validator instanceof BrokerConfigValidator own ? own.entity() : ConfigEntity.topic(resource.name());
            before = configs.of(entity);
            after = apply(edit, validator, before);
            // What a request sets is what it makes of no settings.
            named = entity.equals(ConfigEntity.broker(brokerId))
                    ? edit.apply(validator, Map.of()).keySet()
                    : Set.of();
        } catch (ApiException e) {
            done.accept(Optional.of(e));
            return;
        }
        boolean isOfSecurity = entity.equals(ConfigEntity.broker(brokerId))
                && (SecurityChanges.concerns(before) || SecurityChanges.concerns(after));
        Consumer<Optional<ApiException>> followed = validator instanceof BrokerConfigValidator
                ? refusal -> plugins.apply(broker.get(), () -> done.accept(refusal))
                : done;
        Consumer<Optional<ApiException>> written =
                isOfSecurity ? thenApplied(SecurityChanges.changesListeners(before, after, named), followed) : followed;
        Consumer<Map<String, String>> store = encrypted -> {
            if (validateOnly) {
                done.accept(Optional.empty());
                return;
            }
            UnaryOperator<Map<String, String>> change = stored -> {
                Map<String, String> next = new TreeMap<>(apply(edit, validator, stored));
                next.putAll(encrypted);
                return next;
            };
            storeLoop.run(() -> write(entity, change, written));
        };
        Consumer<String> refuse = problem -> done.accept(Optional.of(validator.refusal(problem)));
        if (!(validator instanceof BrokerConfigValidator own)) {
            boolean compacts = startsCompaction(validator, "cleanup.policy", before, after);
            unlessTiered(compacts ? List.of(resource.name()) : List.of(), refuse, () -> store.accept(Map.of()));
            return;
        }
        List<String> compacted = startsCompaction(own, "log.cleanup.policy", before, after)
                ? configs.topics(each -> each.containsKey(TopicTiering.ENABLE) && !each.containsKey("cleanup.policy"))
                : List.of();
        Runnable secure = () -> security.prepare(
                before, after, named, overrides -> own.withOverrides(overrides, ignored -> {}), (encrypted, error) -> {
                    if (encrypted != null) {
                        store.accept(encrypted);
                    } else {
                        refuse.accept(
                                String.valueOf(Objects.requireNonNull(error).getMessage()));
                    }
                });
        unlessTiered(
                compacted,
                refuse,
                () -> plugins.validate(
                        own.proposed(after, configs.of(ConfigEntity.broker(brokerId))),
                        problem ->
                                problem.ifPresentOrElse(refuse, isOfSecurity ? secure : () -> store.accept(Map.of()))));
    }

    private static boolean startsCompaction(
            ConfigValidator validator, String key, Map<String, String> before, Map<String, String> after) {
        return !Objects.equals(before.get(key), after.get(key))
                && validator.inForce(after).getList(key).contains("compact")
                && !validator.inForce(before).getList(key).contains("compact");
    }

    /** Goes on if tiered storage lets all these topics become compacted. */
    private void unlessTiered(List<String> topics, Consumer<String> refuse, Runnable next) {
        if (topics.isEmpty()) {
            next.run();
            return;
        }
        Gather.<String, Optional<String>>each(
                storeLoop,
                topics,
                (topic, checked) -> {
                    var unused = tiering.problemOfCompacting(topic, configs.of(ConfigEntity.topic(topic)))
                            .thenAccept(checked);
                },
                problems ->
                        problems.stream().flatMap(Optional::stream).findFirst().ifPresentOrElse(refuse, next));
    }

    private void changeNamed(
            NamedSettings stored,
            ConfigResource resource,
            Edit edit,
            boolean validateOnly,
            Consumer<Optional<ApiException>> done) {
        ConfigValidator validator;
        try {
            validator = GroupAndClientConfigs.validator(resource, broker.get().settings());
            others.requireKnownToAll();
            apply(edit, validator, stored.of(resource.name()));
        } catch (ApiException e) {
            done.accept(Optional.of(e));
            return;
        }
        if (validateOnly) {
            done.accept(Optional.empty());
            return;
        }
        storeLoop.run(() -> stored.change(resource.name(), before -> apply(edit, validator, before), done));
    }

    /**
     * Delays the answer to a stored change until the listeners have applied it.
     *
     * @param changesListeners false if a problem of the listeners is that of an earlier change
     */
    private Consumer<Optional<ApiException>> thenApplied(
            boolean changesListeners, Consumer<Optional<ApiException>> done) {
        return refusal -> {
            if (refusal.isPresent()) {
                done.accept(refusal);
            } else {
                security.open().apply(problem -> done.accept(problem.filter(any -> changesListeners)));
            }
        };
    }

    /** No tool deletes the settings of a broker or a living topic, so a change must not start from none. */
    private Map<String, String> ifMissing(ConfigEntity entity) {
        Map<String, String> known = new TreeMap<>(entity.kind().isOfClients() ? Map.of() : configs.of(entity));
        if (entity.kind() == ConfigEntity.Kind.TOPICS && !known.isEmpty()) {
            known.put(TopicConfig.UNCONFIRMED, "true");
        }
        return known;
    }

    /**
     * Refuses settings that contradict each other, except for contradictions that are stored already: these must not
     * block other changes.
     */
    private static Map<String, String> apply(Edit edit, ConfigValidator validator, Map<String, String> before) {
        Map<String, String> after = edit.apply(validator, before);
        List<String> contradictions = new ArrayList<>(validator.contradictions(after));
        contradictions.removeAll(validator.contradictions(before));
        validator.problemOfChange(before, after).ifPresent(contradictions::add);
        if (!contradictions.isEmpty()) {
            throw validator.refusal(String.join("; ", contradictions));
        }
        TransactionSize.problemOf("the settings", ConfigNode.encode(after)).ifPresent(problem -> {
            throw new ApiException(ErrorCode.INVALID_CONFIG, problem);
        });
        edit.inspect(after);
        return after;
    }

    private ConfigValidator validator(ConfigResource resource) {
        switch (resource.type()) {
            case ConfigResource.TOPIC -> {
                resource.requireTopic(metadata.image());
                return new TopicConfigValidator(resource.name(), broker.get(), metadata.image(), tiering);
            }
            case ConfigResource.BROKER -> {
                ConfigEntity entity = resource.brokerEntity(brokerId);
                return new BrokerConfigValidator(entity, configs.of(ConfigEntity.defaultBroker()), broker.get());
            }
            default -> throw resource.unsupported();
        }
    }

    /**
     * Changes the stored settings of any entity; on the store's loop.
     *
     * @param edit computes the new settings from the stored ones, or throws an {@link ApiException}; may run repeatedly
     * @param done receives the error, or nothing on success
     */
    public void write(
            ConfigEntity entity, UnaryOperator<Map<String, String>> edit, Consumer<Optional<ApiException>> done) {
        AtomicReference<Optional<ApiException>> refusal = new AtomicReference<>(Optional.empty());
        writer.change(
                entity,
                () -> ifMissing(entity),
                stored -> {
                    try {
                        return edit.apply(stored);
                    } catch (ApiException e) {
                        refusal.set(Optional.of(e));
                        return stored;
                    }
                },
                outcome -> {
                    if (outcome.isDone()) {
                        configs.onConfig(entity, Optional.of(outcome.value()));
                        done.accept(refusal.get());
                    } else {
                        done.accept(Optional.of(new ApiException(
                                ErrorCode.UNKNOWN_SERVER_ERROR, "the settings could not be stored: " + outcome)));
                    }
                });
    }

    /** The errors for the resources whose settings a client may not change. */
    static <T> Map<ConfigResource, ApiException> denials(
            Access access, List<T> requested, Function<T, ConfigResource> resourceOf) {
        Map<ConfigResource, ApiException> denials = new HashMap<>();
        for (T each : requested) {
            ConfigResource resource = resourceOf.apply(each);
            resource.denial(
                            access,
                            Permission.ALTER_TOPIC_CONFIGS,
                            Permission.ALTER_GROUP_CONFIGS,
                            Permission.ALTER_CLUSTER_CONFIGS)
                    .ifPresent(error -> denials.put(resource, error));
        }
        return denials;
    }
}
