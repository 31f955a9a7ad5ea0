package io.moldau.protocol.security.acl;

/** What an ACL allows or denies. */
public enum AclOperation implements AclConstant {
    /** Kafka stores this for an operation of a newer client. It applies to no request. */
    UNKNOWN(0),
    /** In filters only. */
    ANY(1),
    ALL(2),
    READ(3),
    WRITE(4),
    CREATE(5),
    DELETE(6),
    ALTER(7),
    DESCRIBE(8),
    CLUSTER_ACTION(9),
    DESCRIBE_CONFIGS(10),
    ALTER_CONFIGS(11),
    IDEMPOTENT_WRITE(12),
    CREATE_TOKENS(13),
    DESCRIBE_TOKENS(14);

    private final byte code;

    AclOperation(int code) {
        this.code = (byte) code;
    }

    @Override
    public byte code() {
        return code;
    }

    /** Whether an ACL that allows this operation also allows another. An ACL that denies implies nothing. */
    boolean implies(AclOperation other) {
        return switch (this) {
            case READ, WRITE, DELETE, ALTER -> other == DESCRIBE;
            case ALTER_CONFIGS -> other == DESCRIBE_CONFIGS;
            default -> false;
        };
    }
}
