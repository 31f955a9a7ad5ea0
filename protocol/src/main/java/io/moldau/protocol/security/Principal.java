package io.moldau.protocol.security;

/**
 * The name under which ACLs, quotas and delegation tokens know a client, such as {@code User:alice}.
 *
 * @param name chosen by the client or its identity provider: any text, to be escaped in log lines
 */
public record Principal(String type, String name) {
    /** The type of every authenticated client. */
    public static final String USER = "User";

    /** A client that has not authenticated. */
    public static final Principal ANONYMOUS = user("ANONYMOUS");

    /** The user of that name. */
    public static Principal user(String name) {
        return new Principal(USER, name);
    }

    /**
     * Reads the form of {@link #toString}.
     *
     * @throws IllegalArgumentException if the text has no colon
     */
    public static Principal parse(String text) {
        int colon = text.indexOf(':');
        if (colon < 0) {
            throw new IllegalArgumentException("a principal has the form Type:name, such as User:alice");
        }
        return new Principal(text.substring(0, colon), text.substring(colon + 1));
    }

    /** {@code Type:name}, as in ACLs and in {@code super.users}. */
    @Override
    public String toString() {
        return type + ":" + name;
    }
}
