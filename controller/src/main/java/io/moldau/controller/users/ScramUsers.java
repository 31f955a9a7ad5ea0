package io.moldau.controller.users;

import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.membership.ConfigFeed;
import io.moldau.controller.store.ClientSettings;
import io.moldau.controller.store.ConfigWriter;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.AlterUserScramCredentialsRequest;
import io.moldau.protocol.message.AlterUserScramCredentialsResponse.AlterUserScramCredentialsResult;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.ScramCredential;
import io.moldau.protocol.security.ScramMechanism;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists and changes the SCRAM credentials in the store, for a broker or for the command line. Any thread may call;
 * results arrive on the store's loop.
 */
public final class ScramUsers {
    private static final Logger LOG = LoggerFactory.getLogger(ScramUsers.class);

    private final MetadataStore store;
    private final Loop loop;
    private final ConfigFeed.Listener onStored;

    /** @param onStored receives the new settings of a user before the caller receives its result */
    public ScramUsers(MetadataStore store, Loop loop, ConfigFeed.Listener onStored) {
        this.store = store;
        this.loop = loop;
        this.onStored = onStored;
    }

    /**
     * Reads the iterations of each credential, by user. Reads the store, so that a change through another broker shows
     * at once.
     */
    public void describe(Consumer<Outcome<SortedMap<String, Map<ScramMechanism, Integer>>>> done) {
        loop.run(() -> ClientSettings.read(
                store,
                read -> done.accept(read.map(settings -> {
                    SortedMap<String, Map<ScramMechanism, Integer>> users = new TreeMap<>();
                    settings.forEach((entity, values) ->
                            entity.userName().ifPresent(user -> users.put(user, iterations(entity, values))));
                    users.values().removeIf(Map::isEmpty);
                    return users;
                }))));
    }

    private static Map<ScramMechanism, Integer> iterations(ConfigEntity user, Map<String, String> settings) {
        Map<ScramMechanism, Integer> found = new EnumMap<>(ScramMechanism.class);
        for (ScramMechanism mechanism : ScramMechanism.values()) {
            String stored = settings.get(mechanism.mechanismName());
            if (stored != null) {
                ScramCredential.decode(stored)
                        .ifPresentOrElse(
                                credential -> found.put(mechanism, credential.iterations()),
                                () -> LOG.warn(
                                        "the {} credential of {} is malformed and admits no client",
                                        mechanism.mechanismName(),
                                        user.path()));
            }
        }
        return found;
    }

    /** Carries out a request; {@code done} receives one result for each user. */
    public void alter(AlterUserScramCredentialsRequest request, Consumer<List<AlterUserScramCredentialsResult>> done) {
        alter(request, () -> true, done);
    }

    /** Carries out a request as long as {@code isAwaited} holds; the results of the remaining users mean nothing. */
    public void alter(
            AlterUserScramCredentialsRequest request,
            BooleanSupplier isAwaited,
            Consumer<List<AlterUserScramCredentialsResult>> done) {
        alterRest(UserChange.allOf(request), isAwaited, new ArrayList<>(), done);
    }

    /** One user after the other: a long request must not delay the controller's requests to the store. */
    private void alterRest(
            List<UserChange> changes,
            BooleanSupplier isAwaited,
            List<AlterUserScramCredentialsResult> results,
            Consumer<List<AlterUserScramCredentialsResult>> done) {
        loop.execute(() -> {
            if (results.size() == changes.size()) {
                done.accept(results);
                return;
            }
            UserChange change = changes.get(results.size());
            write(change, isAwaited, (error, message) -> {
                results.add(new AlterUserScramCredentialsResult(change.user(), error.code(), message));
                alterRest(changes, isAwaited, results, done);
            });
        });
    }

    private void write(UserChange change, BooleanSupplier isAwaited, BiConsumer<ErrorCode, @Nullable String> done) {
        try {
            change.validate();
        } catch (ApiException e) {
            done.accept(e.error(), e.getMessage());
            return;
        }
        ConfigEntity entity = ConfigEntity.user(change.user());
        AtomicBoolean applies = new AtomicBoolean();
        UnaryOperator<Map<String, String>> edit = before -> {
            applies.set(isAwaited.getAsBoolean() && change.appliesTo(before));
            return applies.get() ? change.applyTo(before) : before;
        };
        new ConfigWriter(store).change(entity, edit, stored -> {
            if (!stored.isDone()) {
                done.accept(ErrorCode.UNKNOWN_SERVER_ERROR, "the credentials could not be stored: " + stored);
            } else if (!applies.get()) {
                done.accept(ErrorCode.RESOURCE_NOT_FOUND, "the user has no such credential to delete");
            } else {
                LOG.info("changed the SCRAM credentials of {}", entity.path());
                onStored.onConfig(entity, Optional.of(stored.value()));
                done.accept(ErrorCode.NONE, null);
            }
        });
    }
}
