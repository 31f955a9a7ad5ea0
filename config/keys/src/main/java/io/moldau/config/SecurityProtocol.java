package io.moldau.config;

/** The security protocol of a listener, with its name in configurations, in ZooKeeper and in requests. */
public enum SecurityProtocol {
    PLAINTEXT(0),
    SSL(1),
    SASL_PLAINTEXT(2),
    SASL_SSL(3);

    private final short id;

    SecurityProtocol(int id) {
        this.id = (short) id;
    }

    /** Whether connections are encrypted. */
    public boolean hasTls() {
        return this == SSL || this == SASL_SSL;
    }

    /** Whether clients authenticate with SASL. */
    public boolean hasSasl() {
        return this == SASL_PLAINTEXT || this == SASL_SSL;
    }

    /** The id in UpdateMetadata and other requests. */
    public short id() {
        return id;
    }
}
