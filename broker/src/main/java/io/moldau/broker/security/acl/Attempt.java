package io.moldau.broker.security.acl;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.ResourceType;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * An operation that a request wants to perform. Ordered, so that hash tables stay fast when a client picks names whose
 * hashes are equal.
 *
 * @param name null for any resource of the type
 */
record Attempt(
        ApiKey api,
        AclOperation operation,
        ResourceType type,
        @Nullable String name) implements Comparable<Attempt> {

    private static final Comparator<Attempt> ORDER = Comparator.comparing(
                    Attempt::name, Comparator.nullsFirst(Comparator.<String>naturalOrder()))
            .thenComparing(Attempt::api)
            .thenComparing(Attempt::operation)
            .thenComparing(Attempt::type);

    @Override
    public int compareTo(Attempt other) {
        return ORDER.compare(this, other);
    }
}
