package io.moldau.broker.api.security;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.cluster.StoredNames;
import io.moldau.controller.store.ClientSettings;
import io.moldau.controller.store.MetadataStore;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.DescribeClientQuotasRequest;
import io.moldau.protocol.message.DescribeClientQuotasRequest.ComponentData;
import io.moldau.protocol.message.DescribeClientQuotasResponse;
import io.moldau.protocol.message.DescribeClientQuotasResponse.EntityData;
import io.moldau.protocol.message.DescribeClientQuotasResponse.EntryData;
import io.moldau.protocol.message.DescribeClientQuotasResponse.ValueData;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Lists the quotas of clients that ZooKeeper stores (KIP-546). This broker does not enforce them. */
public final class DescribeClientQuotasHandler implements ApiHandler<DescribeClientQuotasRequest> {

    private static final byte EXACT = 0;
    private static final byte ANY = 2;

    /** The types of entities in requests, by their names in paths. */
    private static final Map<String, String> TYPES = Map.of("users", "user", "clients", "client-id", "ips", "ip");

    private final MetadataStore store;
    private final Loop storeLoop;

    public DescribeClientQuotasHandler(MetadataStore store, Loop storeLoop) {
        this.store = store;
        this.storeLoop = storeLoop;
    }

    @Override
    public ApiKey api() {
        return ApiKey.DESCRIBE_CLIENT_QUOTAS;
    }

    @Override
    public DescribeClientQuotasResponse failure(DescribeClientQuotasRequest message, ApiException error) {
        return DescribeClientQuotasResponse.builder()
                .errorCode(error.error().code())
                .errorMessage(error.getMessage())
                .entries(null)
                .build();
    }

    @Override
    public void handle(Request request, DescribeClientQuotasRequest message) {
        check(message.components());
        storeLoop.run(() -> ClientSettings.read(store, read -> {
            if (!read.isDone()) {
                request.respond(failure(
                        message,
                        new ApiException(ErrorCode.UNKNOWN_SERVER_ERROR, "the quotas could not be read: " + read)));
                return;
            }
            List<EntryData> entries = new ArrayList<>();
            read.value().forEach((entity, settings) -> {
                Map<String, @Nullable String> parts = parts(entity);
                List<ValueData> quotas = quotas(settings);
                if (!quotas.isEmpty() && matches(message, parts)) {
                    entries.add(new EntryData(entityData(parts), quotas));
                }
            });
            request.respond(DescribeClientQuotasResponse.builder()
                    .errorMessage(null)
                    .entries(entries)
                    .build());
        }));
    }

    private static void check(List<ComponentData> components) {
        Set<String> types = new HashSet<>();
        for (ComponentData component : components) {
            String type = component.entityType();
            if (!TYPES.containsValue(type)) {
                throw new ApiException(ErrorCode.UNSUPPORTED_VERSION, "there are no quotas of the type '" + type + "'");
            } else if (!types.add(type)) {
                throw new ApiException(ErrorCode.INVALID_REQUEST, "the request names " + type + " twice");
            } else if (component.matchType() < EXACT
                    || component.matchType() > ANY
                    || (component.matchType() == EXACT) != (component.match() != null)) {
                throw new ApiException(ErrorCode.INVALID_REQUEST, type + ": a name belongs to an exact match alone");
            }
        }
        if (types.contains("ip") && types.size() > 1) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "quotas of an ip have no user and no client-id");
        }
    }

    /** The names of an entity by type; null for the default of a type. */
    private static Map<String, @Nullable String> parts(ConfigEntity entity) {
        Map<String, @Nullable String> parts = new LinkedHashMap<>();
        String[] path = entity.path().split("/", -1);
        for (int i = 0; i + 1 < path.length; i += 2) {
            parts.put(TYPES.getOrDefault(path[i], path[i]), StoredNames.decode(path[i + 1]));
        }
        return parts;
    }

    private static List<EntityData> entityData(Map<String, @Nullable String> parts) {
        List<EntityData> data = new ArrayList<>(parts.size());
        parts.forEach((type, name) -> data.add(new EntityData(type, name)));
        return data;
    }

    private static boolean matches(DescribeClientQuotasRequest message, Map<String, @Nullable String> parts) {
        return message.components().stream()
                        .allMatch(component -> parts.containsKey(component.entityType())
                                && (component.matchType() == ANY
                                        || Objects.equals(parts.get(component.entityType()), component.match())))
                && (!message.strict() || parts.size() == message.components().size());
    }

    /** The settings that are numbers: a user's also have credentials. */
    private static List<ValueData> quotas(Map<String, String> settings) {
        List<ValueData> quotas = new ArrayList<>();
        settings.forEach((key, value) -> {
            try {
                quotas.add(new ValueData(key, Double.parseDouble(value)));
            } catch (NumberFormatException e) {
                // not a quota
            }
        });
        return quotas;
    }
}
