package io.moldau.broker.api.configs;

import io.moldau.protocol.api.ApiException;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The plug-in of {@code alter.config.policy.class.name}. Several threads call it at once; it may block and throw. */
@FunctionalInterface
public interface AlterConfigPolicyPort {

    /**
     * The error for the client, or nothing if the change may be stored.
     *
     * @param type of the resource, as on the wire
     * @param settings those that the request names; one that it removes has no value
     */
    Optional<ApiException> refusalOf(byte type, String name, Map<String, @Nullable String> settings);
}
