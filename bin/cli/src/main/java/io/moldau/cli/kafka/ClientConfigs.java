package io.moldau.cli.kafka;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.UserAdmin;
import io.moldau.cli.common.Failure;
import io.moldau.cli.quota.QuotaChange;
import io.moldau.config.QuotaEntity;
import io.moldau.protocol.security.ScramMechanism;
import io.moldau.report.Untrusted;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The part of {@code kafka-configs} for users, clients and ips: quotas and SCRAM credentials. */
final class ClientConfigs {

    /** Maps the command line's entity types to the protocol's. */
    static final Map<String, String> TYPES =
            Map.of("users", QuotaEntity.USER, "clients", QuotaEntity.CLIENT_ID, "ips", QuotaEntity.IP);

    private static final Pattern CREDENTIAL = Pattern.compile("(?:iterations=(?:-1|(\\d{1,9})),)?password=(.*)");

    private final Admin admin;
    private final Set<String> types = new HashSet<>();
    private final Map<String, String> names = new HashMap<>();

    /**
     * @param entityTypes keys of {@link #TYPES}
     * @param entityNames in the order of the types, and possibly fewer; an empty name means the default
     */
    ClientConfigs(Admin admin, List<String> entityTypes, List<String> entityNames) {
        this.admin = admin;
        for (int i = 0; i < entityTypes.size(); i++) {
            String type = Objects.requireNonNull(TYPES.get(entityTypes.get(i)));
            types.add(type);
            if (i < entityNames.size()) {
                names.put(type, entityNames.get(i));
            }
        }
    }

    void describe(PrintStream out) {
        Futures.await(admin.quotas().describe()).forEach((entity, limits) -> {
            if (entity.names().keySet().equals(types)
                    && entity.names().entrySet().containsAll(names.entrySet())) {
                out.println("Quota configs for " + String.join(", ", entity.<String>parts(ClientConfigs::title))
                        + " are "
                        + limits.entrySet().stream().map(Object::toString).collect(Collectors.joining(", ")));
            }
        });
        if (mayHaveCredentials()) {
            Futures.await(admin.users().describe()).forEach((user, credentials) -> {
                if (names.isEmpty() || names.containsValue(user)) {
                    out.println("SCRAM credential configs for " + title(QuotaEntity.USER, user) + " are "
                            + new TreeMap<>(credentials)
                                    .entrySet().stream()
                                            .map(each ->
                                                    each.getKey().mechanismName() + "=iterations=" + each.getValue())
                                            .collect(Collectors.joining(", ")));
                }
            });
        }
    }

    private static String title(String type, @Nullable String name) {
        String noun = type.equals(QuotaEntity.USER) ? "user-principal" : type;
        return name == null ? "the default " + noun : noun + " '" + Untrusted.visible(name) + "'";
    }

    private boolean mayHaveCredentials() {
        return types.equals(Set.of(QuotaEntity.USER)) && !names.containsValue(QuotaEntity.DEFAULT);
    }

    /** Changes the entity, which has a name for each type. */
    void alter(Map<String, String> set, Set<String> delete) {
        if (Stream.concat(set.keySet().stream(), delete.stream())
                .allMatch(key -> ScramMechanism.named(key).isEmpty())) {
            QuotaChange.apply(admin, QuotaEntity.of(names), set, delete);
        } else if (mayHaveCredentials()) {
            Futures.await(admin.users()
                    .alter(
                            Objects.requireNonNull(names.get(QuotaEntity.USER)),
                            set.entrySet().stream()
                                    .map(each -> password(mechanism(each.getKey()), each.getValue()))
                                    .toList(),
                            delete.stream().map(ClientConfigs::mechanism).collect(Collectors.toSet())));
        } else {
            throw new Failure("SCRAM credentials belong to a named user, without a client id");
        }
    }

    private static ScramMechanism mechanism(String key) {
        return ScramMechanism.named(key)
                .orElseThrow(() -> new Failure("one command changes either SCRAM credentials or quotas"));
    }

    private static UserAdmin.Password password(ScramMechanism mechanism, String text) {
        Matcher parts = CREDENTIAL.matcher(text);
        if (!parts.matches()) {
            throw new Failure(mechanism.mechanismName() + " takes [password=...] or [iterations=...,password=...]");
        }
        return new UserAdmin.Password(
                mechanism,
                parts.group(2),
                parts.group(1) == null ? ScramMechanism.MIN_ITERATIONS : Integer.parseInt(parts.group(1)));
    }
}
