package io.moldau.broker.security.credentials;

import io.moldau.broker.metadata.StoredConfigs;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.security.DelegationToken;
import io.moldau.protocol.security.ScramCredential;
import io.moldau.protocol.security.ScramCredentials;
import io.moldau.protocol.security.ScramMechanism;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** The credentials in the store, as far as this broker has read them. Any thread. */
public final class StoredCredentials implements ScramCredentials {
    private final StoredConfigs configs;
    private final TokenFeed tokens;
    private final Clock clock;

    public StoredCredentials(StoredConfigs configs, TokenFeed tokens, Clock clock) {
        this.configs = configs;
        this.tokens = tokens;
        this.clock = clock;
    }

    @Override
    public @Nullable ScramCredential ofUser(ScramMechanism mechanism, String user) {
        String stored = configs.of(ConfigEntity.user(user)).get(mechanism.mechanismName());
        return stored == null ? null : ScramCredential.decode(stored).orElse(null);
    }

    @Override
    public @Nullable Token ofToken(String tokenId) {
        DelegationToken token = tokens.tokens().get(tokenId);
        return token == null || token.isExpired(clock.wallMs())
                ? null
                : new Token(token.owner(), Base64.getEncoder().encodeToString(tokens.hmac(tokenId)), token.expiryMs());
    }
}
