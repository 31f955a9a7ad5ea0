package io.moldau.protocol.security.acl;

/** How a resource pattern matches names (KIP-290). */
public enum PatternType implements AclConstant {
    /** In filters only. */
    ANY(1),
    /** In filters only: every pattern that applies to a name. */
    MATCH(2),
    /** The name itself; {@code *} matches every name. */
    LITERAL(3),
    /** Every name with this prefix. */
    PREFIXED(4);

    private final byte code;

    PatternType(int code) {
        this.code = (byte) code;
    }

    @Override
    public byte code() {
        return code;
    }

    /** Whether ACLs may have this type, and not filters only. */
    public boolean isSpecific() {
        return this == LITERAL || this == PREFIXED;
    }
}
