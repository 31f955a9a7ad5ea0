package io.moldau.protocol.security;

import java.io.IOException;

/** Reads key store and trust store files. Safe from any thread. */
@FunctionalInterface
public interface StoreReader {
    /** The content of a key store or trust store. Blocks. */
    byte[] read(String location) throws IOException;
}
