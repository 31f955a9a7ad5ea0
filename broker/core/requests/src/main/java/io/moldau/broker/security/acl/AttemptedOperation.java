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
record AttemptedOperation(
        ApiKey api,
        AclOperation operation,
        ResourceType type,
        @Nullable String name) implements Comparable<AttemptedOperation> {

    private static final Comparator<AttemptedOperation> ORDER = Comparator.comparing(
                    AttemptedOperation::name, Comparator.nullsFirst(Comparator.<String>naturalOrder()))
            .thenComparing(AttemptedOperation::api)
            .thenComparing(AttemptedOperation::operation)
            .thenComparing(AttemptedOperation::type);

    @Override
    public int compareTo(AttemptedOperation other) {
        return ORDER.compare(this, other);
    }
}
