package io.moldau.config;

/** The effect of a key in Moldau. */
public enum KeyEffect {
    /** No effect yet. */
    NONE,
    /** An unsupported security feature: a broker refuses to start with a value other than the default. */
    REFUSED,
    /** Read from the properties file alone, at start. */
    FROM_FILE,
    /** Takes effect at the next start, from any source. */
    AT_START,
    /** Takes effect at once if it is a dynamic setting. */
    AT_ONCE
}
