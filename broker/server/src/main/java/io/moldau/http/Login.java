package io.moldau.http;

import java.util.List;

/** Checks credentials against the users of the cluster. Thread-safe. */
interface Login {

    /** The mechanism of delegation tokens, whose id is the user and whose HMAC is the password. */
    String TOKEN = "token";

    /**
     * What a visitor presents.
     *
     * @param mechanism empty for any
     */
    record Credentials(String mechanism, String user, String password) {

        @Override
        public String toString() {
            return "credentials";
        }
    }

    /** A visitor whom the cluster has accepted, with a client that the caller closes. */
    interface Account extends Visitor {

        /** Asks the cluster whether it still accepts the credentials. Blocks, and throws like {@link #open}. */
        void verify();

        /** Blocks. */
        void close();
    }

    /** The names that {@link Credentials#mechanism} may have, the preferred one first. */
    List<String> mechanisms();

    /**
     * Connects as a user. Blocks.
     *
     * @throws HttpException 401 for wrong credentials, whether or not the user exists; 403 for a user who may not use
     *     this port
     */
    Account open(Credentials credentials);
}
