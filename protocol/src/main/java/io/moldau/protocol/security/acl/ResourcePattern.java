package io.moldau.protocol.security.acl;

import java.util.Comparator;

/** The resources to which an ACL applies. Ordered by resource type, name and pattern type. */
public record ResourcePattern(ResourceType type, String name, PatternType patternType)
        implements Comparable<ResourcePattern> {

    /** The literal name that matches every resource of a type. */
    public static final String WILDCARD = "*";

    /** The name of the one resource of type {@link ResourceType#CLUSTER}. */
    public static final String CLUSTER_NAME = "kafka-cluster";

    /** The pattern of the cluster. */
    public static final ResourcePattern CLUSTER =
            new ResourcePattern(ResourceType.CLUSTER, CLUSTER_NAME, PatternType.LITERAL);

    private static final Comparator<ResourcePattern> ORDER = Comparator.comparing(ResourcePattern::type)
            .thenComparing(ResourcePattern::name)
            .thenComparing(ResourcePattern::patternType);

    /**
     * The pattern in a request or response.
     *
     * @throws io.moldau.protocol.api.ApiException INVALID_REQUEST for an unknown code
     */
    public static ResourcePattern of(byte type, String name, byte patternType) {
        return new ResourcePattern(
                AclConstant.of(ResourceType.class, type), name, AclConstant.of(PatternType.class, patternType));
    }

    /** Whether this pattern applies to the resource of its type with that name. */
    public boolean matches(String resource) {
        return patternType == PatternType.PREFIXED
                ? resource.startsWith(name)
                : name.equals(resource) || name.equals(WILDCARD);
    }

    @Override
    public int compareTo(ResourcePattern other) {
        return ORDER.compare(this, other);
    }

    /** As in Kafka's audit log, such as {@code Topic:LITERAL:orders}; not escaped. */
    @Override
    public String toString() {
        return type.title() + ":" + patternType + ":" + name;
    }
}
