package io.moldau.broker.api.security;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.configs.ConfigChanges;
import io.moldau.broker.network.Request;
import io.moldau.broker.quota.StoredQuotas;
import io.moldau.config.QuotaEntity;
import io.moldau.config.QuotaType;
import io.moldau.controller.cluster.StoredNames;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.AlterClientQuotasRequest;
import io.moldau.protocol.message.AlterClientQuotasRequest.EntityData;
import io.moldau.protocol.message.AlterClientQuotasRequest.EntryData;
import io.moldau.protocol.message.AlterClientQuotasRequest.OpData;
import io.moldau.protocol.message.AlterClientQuotasResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Sets and removes client quotas (KIP-546). Each entity changes as a whole or not at all, and keeps its other settings:
 * the node of a user also holds its SCRAM credentials.
 */
public final class AlterClientQuotasHandler implements ApiHandler<AlterClientQuotasRequest> {

    /** Every broker lists all names at its start, in one response of ZooKeeper, whose size is limited. */
    private static final int MAX_NAME_CHARS = 1_024;

    private final ConfigChanges changes;

    public AlterClientQuotasHandler(ConfigChanges changes) {
        this.changes = changes;
    }

    @Override
    public AlterClientQuotasResponse failure(AlterClientQuotasRequest message, ApiException error) {
        return new AlterClientQuotasResponse(
                0,
                message.entries().stream()
                        .map(entry -> result(entry, Optional.of(error)))
                        .toList());
    }

    @Override
    public void handle(Request request, AlterClientQuotasRequest message) {
        request.parked();
        alterNext(request, message, new ArrayList<>());
    }

    /** One entry at a time: entries may name the same node, and a large request must not flood the store. */
    private void alterNext(
            Request request, AlterClientQuotasRequest message, List<AlterClientQuotasResponse.EntryData> results) {
        if (results.size() == message.entries().size()) {
            request.respond(new AlterClientQuotasResponse(0, results));
            return;
        }
        EntryData entry = message.entries().get(results.size());
        request.on(changes.loop())
                .execute(() -> alter(request, entry, message.validateOnly(), error -> {
                    results.add(result(entry, error));
                    alterNext(request, message, results);
                }));
    }

    private void alter(Request request, EntryData entry, boolean validateOnly, Consumer<Optional<ApiException>> done) {
        QuotaEntity entity;
        try {
            entity = entity(entry.entity());
            if (!apply(entity, entry.ops(), Map.of()).isEmpty()) {
                checkOwner(entity);
            }
        } catch (IllegalArgumentException e) {
            done.accept(Optional.of(new ApiException(ErrorCode.INVALID_REQUEST, String.valueOf(e.getMessage()))));
            return;
        }
        if (validateOnly) {
            done.accept(Optional.empty());
        } else {
            changes.write(
                    StoredQuotas.configEntity(entity),
                    before -> {
                        request.requireAwaited();
                        return apply(entity, entry.ops(), before);
                    },
                    done);
        }
    }

    private static QuotaEntity entity(List<EntityData> parts) {
        Map<String, String> names = new HashMap<>();
        for (EntityData part : parts) {
            String type = part.entityType();
            String name = part.entityName();
            if (!QuotaEntity.TYPES.contains(type)) {
                throw new IllegalArgumentException("the entity type must be one of " + QuotaEntity.TYPES);
            } else if (name != null && !StoredNames.isStorable(name)) {
                throw new IllegalArgumentException("'" + name + "' is no valid name of a " + type);
            } else if (names.put(type, Objects.requireNonNullElse(name, QuotaEntity.DEFAULT)) != null) {
                throw new IllegalArgumentException("the entity names " + type + " twice");
            }
        }
        return QuotaEntity.of(names);
    }

    /** Refuses to set quotas on an invalid entity. Kafka may have stored some, so removing them is allowed. */
    private static void checkOwner(QuotaEntity entity) {
        if (entity.names().values().stream().anyMatch(name -> name.length() > MAX_NAME_CHARS)) {
            throw new IllegalArgumentException("a name may have at most " + MAX_NAME_CHARS + " characters");
        } else if (StoredQuotas.normalized(entity).isEmpty()) {
            throw new IllegalArgumentException(entity.ip() + " is no IP address; host names are not resolved");
        }
    }

    private static Map<String, String> apply(QuotaEntity entity, List<OpData> ops, Map<String, String> before) {
        Map<String, String> after = new TreeMap<>(before);
        for (OpData op : ops) {
            if (op.remove()) {
                // Only quotas: the permission for this request does not cover the deletion of credentials.
                QuotaType.find(op.key()).ifPresent(type -> after.remove(type.key()));
            } else {
                after.put(op.key(), entity.quotaType(op.key()).format(op.value()));
            }
        }
        return after;
    }

    private static AlterClientQuotasResponse.EntryData result(EntryData entry, Optional<ApiException> error) {
        return new AlterClientQuotasResponse.EntryData(
                error.map(ApiException::error).orElse(ErrorCode.NONE).code(),
                error.map(ApiException::getMessage).orElse(null),
                // As in Kafka, the client id comes before the user.
                entry.entity().stream()
                        .sorted(Comparator.comparing(EntityData::entityType))
                        .map(part -> new AlterClientQuotasResponse.EntityData(part.entityType(), part.entityName()))
                        .toList());
    }
}
