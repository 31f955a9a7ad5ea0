package io.moldau.report;

import io.moldau.admin.UserAdmin;
import io.moldau.admin.UserAdmin.Password;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.security.ScramMechanism;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Users in memory, with their passwords. */
public final class FakeUsers implements UserAdmin {
    public final Map<String, Map<ScramMechanism, Password>> passwords = new TreeMap<>();

    @Override
    public CompletableFuture<SortedMap<String, Map<ScramMechanism, Integer>>> describe() {
        SortedMap<String, Map<ScramMechanism, Integer>> users = new TreeMap<>();
        passwords.forEach((user, all) -> all.forEach((mechanism, password) ->
                users.computeIfAbsent(user, name -> new TreeMap<>()).put(mechanism, password.iterations())));
        return CompletableFuture.completedFuture(users);
    }

    @Override
    public CompletableFuture<Void> alter(String user, List<Password> set, Set<ScramMechanism> deleted) {
        Map<ScramMechanism, Password> all = passwords.computeIfAbsent(user, name -> new TreeMap<>());
        if (!all.keySet().containsAll(deleted)) {
            return CompletableFuture.failedFuture(new ApiException(ErrorCode.RESOURCE_NOT_FOUND));
        }
        all.keySet().removeAll(deleted);
        set.forEach(password -> all.put(password.mechanism(), password));
        return CompletableFuture.completedFuture(null);
    }
}
