package io.moldau.protocol.security;

import java.io.IOException;

/** Reads the files of TLS. Safe from any thread. */
@FunctionalInterface
public interface StoreReader {
    /** The content of a key store or trust store. Blocks. */
    byte[] read(String location) throws IOException;
}
