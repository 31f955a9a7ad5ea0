package io.moldau.broker.credentials;

import io.moldau.broker.metadata.StoredConfigs;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.protocol.security.ScramCredential;
import io.moldau.protocol.security.ScramCredentials;
import io.moldau.protocol.security.ScramMechanism;
import org.jspecify.annotations.Nullable;

/** The credentials in the store, as far as this broker has read them. Any thread. */
public final class StoredCredentials implements ScramCredentials {
    private final StoredConfigs configs;

    public StoredCredentials(StoredConfigs configs) {
        this.configs = configs;
    }

    @Override
    public @Nullable ScramCredential ofUser(ScramMechanism mechanism, String user) {
        String stored = configs.of(ConfigEntity.user(user)).get(mechanism.mechanismName());
        return stored == null ? null : ScramCredential.decode(stored).orElse(null);
    }

    @Override
    public @Nullable Token ofToken(String tokenId) {
        return null;
    }
}
