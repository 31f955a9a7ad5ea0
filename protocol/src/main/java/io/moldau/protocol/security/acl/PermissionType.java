package io.moldau.protocol.security.acl;

/** Whether an ACL allows or denies. */
public enum PermissionType implements AclConstant {
    /** In filters only. */
    ANY(1),
    DENY(2),
    ALLOW(3);

    private final byte code;

    PermissionType(int code) {
        this.code = (byte) code;
    }

    @Override
    public byte code() {
        return code;
    }
}
