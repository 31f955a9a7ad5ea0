package io.moldau.broker.quota;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.config.QuotaEntity;
import java.net.URLEncoder;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/** Names the bucket of the clients to which a quota callback gives the same tags. */
final class QuotaTags {

    private static final int MAX_USER_CHARS = 256;

    private QuotaTags() {}

    /**
     * The entity with the tags {@code user} and {@code client-id}; any other tag makes the user a list of all but the
     * client id. That stays apart, so that the bounds of {@link TokenBuckets} on invented ids hold. Empty tags do not
     * count.
     */
    static QuotaEntity entityOf(Map<String, String> tags) {
        Map<String, String> rest = new TreeMap<>(tags);
        rest.values().removeIf(String::isEmpty);
        String clientId = rest.remove(QuotaEntity.CLIENT_ID);
        if (rest.isEmpty() && clientId != null) {
            return QuotaEntity.client(null, clientId);
        }
        String user = rest.size() == 1 ? rest.get(QuotaEntity.USER) : null;
        if (user == null) {
            user = rest.entrySet().stream()
                    .map(tag -> URLEncoder.encode(tag.getKey(), UTF_8) + "=" + URLEncoder.encode(tag.getValue(), UTF_8))
                    .collect(Collectors.joining(",", "{", "}"));
        }
        return QuotaEntity.client(
                user.length() <= MAX_USER_CHARS
                        ? user
                        : UUID.nameUUIDFromBytes(user.getBytes(UTF_8)).toString(),
                clientId);
    }
}
