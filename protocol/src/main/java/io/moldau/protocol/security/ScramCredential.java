package io.moldau.protocol.security;

/** What a broker stores of a user's password (RFC 5802, section 3). No holder changes the arrays. */
@SuppressWarnings("ArrayRecordComponent") // never compared, and toString must not show the keys
public record ScramCredential(byte[] salt, byte[] storedKey, byte[] serverKey, int iterations) {}
