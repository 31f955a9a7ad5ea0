package com.example.plugins;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Provider;
import java.security.Security;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactorySpi;
import javax.net.ssl.ManagerFactoryParameters;
import org.apache.kafka.common.security.auth.SecurityProviderCreator;

/** Provides the key managers of the algorithm {@code Vault}, which need no key store in the settings. */
public class VaultProvider implements SecurityProviderCreator {
    private static volatile Object key;

    /** The same under another name. */
    public static final class Second extends VaultProvider {}

    @Override
    public void configure(Map<String, ?> settings) {
        key = settings.get("vault.path") + "/first";
        new Recorder("providers").record("configure", getClass().getSimpleName(), settings.get("security.providers"));
    }

    @Override
    public Provider getProvider() {
        return new Vault(getClass().getSimpleName());
    }

    private static final class Vault extends Provider {
        private static final long serialVersionUID = 1;

        Vault(String name) {
            super(name, "1", "keys from a vault");
            put("KeyManagerFactory.Vault", Keys.class.getName());
        }
    }

    /** The JDK creates it by its name. */
    public static final class Keys extends KeyManagerFactorySpi {
        @Override
        protected void engineInit(KeyStore store, char[] password) {
            new Recorder("providers")
                    .record(
                            "init",
                            store,
                            Stream.of(Security.getProviders())
                                    .limit(3)
                                    .map(Provider::getName)
                                    .toList());
        }

        @Override
        protected void engineInit(ManagerFactoryParameters parameters) {}

        @Override
        protected KeyManager[] engineGetKeyManagers() {
            try {
                return VaultEngines.keyManagers(key);
            } catch (GeneralSecurityException | IOException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
