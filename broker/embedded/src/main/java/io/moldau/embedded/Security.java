package io.moldau.embedded;

/** How clients connect to an {@link EmbeddedCluster}: the values of Kafka's {@code security.protocol}. */
public enum Security {
    /** Neither encrypted nor authenticated. */
    PLAINTEXT,
    /** TLS with a certificate for localhost; clients are anonymous. */
    SSL,
    /** A user and a password, with the mechanism PLAIN. */
    SASL_PLAINTEXT,
    /** A user and a password over TLS. */
    SASL_SSL;

    /** Whether connections are encrypted. */
    public boolean hasTls() {
        return this == SSL || this == SASL_SSL;
    }

    /** Whether clients log in. */
    public boolean hasSasl() {
        return this == SASL_PLAINTEXT || this == SASL_SSL;
    }
}
