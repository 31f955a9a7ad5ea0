package io.moldau.broker.api.security;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.broker.quota.StoredQuotas;
import io.moldau.config.QuotaEntity;
import io.moldau.config.QuotaType;
import io.moldau.controller.store.ClientSettings;
import io.moldau.controller.store.MetadataStore;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.DescribeClientQuotasRequest;
import io.moldau.protocol.message.DescribeClientQuotasRequest.ComponentData;
import io.moldau.protocol.message.DescribeClientQuotasResponse;
import io.moldau.protocol.message.DescribeClientQuotasResponse.EntityData;
import io.moldau.protocol.message.DescribeClientQuotasResponse.EntryData;
import io.moldau.protocol.message.DescribeClientQuotasResponse.ValueData;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Lists the quotas of clients that ZooKeeper stores (KIP-546).  */
public final class DescribeClientQuotasHandler implements ApiHandler<DescribeClientQuotasRequest> {

    private static final byte EXACT = 0;
    private static final byte ANY = 2;

    private final MetadataStore store;
    private final Loop storeLoop;

    public DescribeClientQuotasHandler(MetadataStore store, Loop storeLoop) {
        this.store = store;
        this.storeLoop = storeLoop;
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
            read.value()
                    .forEach((stored, settings) -> StoredQuotas.quotaEntity(stored)
                            .ifPresent(entity -> {
                                List<ValueData> quotas = quotas(entity, settings);
                                if (!quotas.isEmpty() && matches(message, entity.names())) {
                                    entries.add(new EntryData(parts(entity), quotas));
                                }
                            }));
            request.respond(DescribeClientQuotasResponse.builder()
                    .errorMessage(null)
                    .entries(entries)
                    .build());
        }));
    }

    /** The client id comes before the user, as from Kafka 4; some clients rely on that. */
    private static List<EntityData> parts(QuotaEntity entity) {
        return entity.parts(EntityData::new).stream()
                .sorted(Comparator.comparing(EntityData::entityType))
                .toList();
    }

    private static void check(List<ComponentData> components) {
        Set<String> types = new HashSet<>();
        for (ComponentData component : components) {
            String type = component.entityType();
            if (type.isEmpty()) {
                throw new ApiException(ErrorCode.INVALID_REQUEST, "the entity type is empty");
            } else if (!QuotaEntity.TYPES.contains(type)) {
                throw new ApiException(ErrorCode.UNSUPPORTED_VERSION, "there are no quotas of the type '" + type + "'");
            } else if (!types.add(type)) {
                throw new ApiException(ErrorCode.INVALID_REQUEST, "the request names " + type + " twice");
            } else if (component.matchType() < EXACT
                    || component.matchType() > ANY
                    || (component.matchType() == EXACT) != (component.match() != null)) {
                throw new ApiException(ErrorCode.INVALID_REQUEST, type + ": a name belongs to an exact match alone");
            }
        }
        if (types.contains(QuotaEntity.IP) && types.size() > 1) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "quotas of an ip have no user and no client-id");
        }
    }

    private static boolean matches(DescribeClientQuotasRequest message, Map<String, String> names) {
        return message.components().stream()
                        .allMatch(component -> matches(component, names.get(component.entityType())))
                && (!message.strict() || names.size() == message.components().size());
    }

    private static boolean matches(ComponentData component, @Nullable String name) {
        return name != null
                && (component.matchType() == ANY
                        || (name.equals(QuotaEntity.DEFAULT)
                                ? component.match() == null
                                : name.equals(component.match())));
    }

    /** Includes limits that are out of range, so that an operator can find and remove them. */
    private static List<ValueData> quotas(QuotaEntity entity, Map<String, String> settings) {
        List<ValueData> quotas = new ArrayList<>();
        for (QuotaType type : entity.quotaTypes()) {
            String text = settings.get(type.key());
            try {
                if (text != null) {
                    quotas.add(new ValueData(type.key(), Double.parseDouble(text)));
                }
            } catch (NumberFormatException e) {
                // ClientQuotas has logged it, and a response can carry only numbers.
            }
        }
        return quotas;
    }
}
