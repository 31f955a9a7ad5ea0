package io.moldau.broker.quota;

import io.moldau.config.QuotaEntity;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.cluster.ConfigEntity.Kind;
import io.moldau.controller.cluster.StoredNames;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/** Where ZooKeeper stores the quotas of an entity: among its settings, beside the SCRAM credentials of a user. */
public final class StoredQuotas {

    private static final String CLIENTS_OF_USER = "/clients/";
    private static final Pattern ADDRESS_CHARACTERS = Pattern.compile("[0-9a-fA-F:.]+");

    private StoredQuotas() {}

    /** The entity whose settings hold the quotas of {@code entity}. */
    public static ConfigEntity configEntity(QuotaEntity entity) {
        String user = entity.user();
        String clientId = entity.clientId();
        if (user != null) {
            return new ConfigEntity(
                    Kind.USERS, encode(user) + (clientId == null ? "" : CLIENTS_OF_USER + encode(clientId)));
        } else if (clientId != null) {
            return new ConfigEntity(Kind.CLIENTS, encode(clientId));
        }
        // Kafka resolves this name without decoding it, so the colons of IPv6 stay.
        return new ConfigEntity(
                Kind.IPS, encode(Objects.requireNonNull(entity.ip())).replace("%3A", ":"));
    }

    /** The entity whose quotas these settings hold; empty for topics and brokers. */
    public static Optional<QuotaEntity> quotaEntity(ConfigEntity stored) {
        String[] names = stored.name().split(CLIENTS_OF_USER, 2);
        return switch (stored.kind()) {
            case USERS ->
                Optional.of(QuotaEntity.client(decode(names[0]), names.length == 1 ? null : decode(names[1])));
            case CLIENTS -> Optional.of(QuotaEntity.client(null, decode(stored.name())));
            case IPS -> Optional.of(QuotaEntity.address(decode(stored.name())));
            case TOPICS, BROKERS -> Optional.empty();
        };
    }

    /** The entity with its address, if it has one, spelled as that of a connection is; empty for a host name. */
    public static Optional<QuotaEntity> normalized(QuotaEntity entity) {
        String ip = entity.ip();
        if (ip == null || ip.equals(QuotaEntity.DEFAULT)) {
            return Optional.of(entity);
        }
        return Optional.of(ip)
                .filter(ADDRESS_CHARACTERS.asMatchPredicate())
                .map(NetUtil::createInetAddressFromIpAddressString)
                .map(StoredQuotas::entityOf);
    }

    /** The entity of an address, whatever its IPv6 scope is. */
    static QuotaEntity entityOf(InetAddress address) {
        return QuotaEntity.address(NetUtil.bytesToIpAddress(address.getAddress()));
    }

    private static String encode(String name) {
        return StoredNames.encode(name.equals(QuotaEntity.DEFAULT) ? null : name);
    }

    private static String decode(String stored) {
        return Objects.requireNonNullElse(StoredNames.decode(stored), QuotaEntity.DEFAULT);
    }
}
