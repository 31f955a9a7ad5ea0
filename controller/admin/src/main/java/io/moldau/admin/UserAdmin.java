package io.moldau.admin;

import io.moldau.protocol.security.ScramMechanism;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/** The SCRAM credentials of a cluster's users. Futures fail as described in {@link Admin}. */
public interface UserAdmin {

    /** A password for one mechanism. It does not leave this process: the cluster receives a salted hash. */
    record Password(ScramMechanism mechanism, String text, int iterations) {
        @Override
        public String toString() {
            return "a password for " + mechanism.mechanismName();
        }
    }

    /** The iterations of each credential, by user. */
    CompletableFuture<SortedMap<String, Map<ScramMechanism, Integer>>> describe();

    /**
     * Sets and deletes credentials of one user, all or none. Connections that have authenticated stay open.
     *
     * @throws io.moldau.protocol.api.ApiException at once if a password is empty or its iterations are out of bounds
     */
    CompletableFuture<Void> alter(String user, List<Password> set, Set<ScramMechanism> deleted);
}
