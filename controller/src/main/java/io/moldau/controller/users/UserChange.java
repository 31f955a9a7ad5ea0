package io.moldau.controller.users;

import io.moldau.controller.cluster.StoredNames;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.AlterUserScramCredentialsRequest;
import io.moldau.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialDeletion;
import io.moldau.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialUpsertion;
import io.moldau.protocol.security.ScramMechanism;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** One request's changes to one user's credentials; all take effect or none (KIP-554). */
record UserChange(String user, List<ScramCredentialUpsertion> upsertions, List<ScramCredentialDeletion> deletions) {

    /**
     * The maximum length of a name in characters, and of a salt in bytes. ZooKeeper drops a connection that sends too
     * large a node.
     */
    private static final int MAX_LENGTH = 1024;

    static List<UserChange> allOf(AlterUserScramCredentialsRequest request) {
        Map<String, UserChange> byUser = new LinkedHashMap<>();
        Function<String, UserChange> empty = user -> new UserChange(user, new ArrayList<>(), new ArrayList<>());
        request.deletions()
                .forEach(each ->
                        byUser.computeIfAbsent(each.name(), empty).deletions.add(each));
        request.upsertions()
                .forEach(each ->
                        byUser.computeIfAbsent(each.name(), empty).upsertions.add(each));
        return List.copyOf(byUser.values());
    }

    /** Throws an {@link ApiException} if the change is invalid whatever the store has. */
    void validate() {
        require(StoredNames.isStorable(user), "the name of a user must not be empty, one dot or two dots");
        List<ScramMechanism> named = new ArrayList<>();
        for (ScramCredentialUpsertion each : upsertions) {
            named.add(mechanism(each.mechanism()));
            ScramMechanism.checkIterations(each.iterations());
            require(user.length() <= MAX_LENGTH, "the name of a user has at most " + MAX_LENGTH + " characters");
            require(
                    each.salt().length > 0 && each.salt().length <= MAX_LENGTH,
                    "a salt has 1 to " + MAX_LENGTH + " bytes");
            require(each.saltedPassword().length > 0, "the salted password is empty");
        }
        deletions.forEach(each -> named.add(mechanism(each.mechanism())));
        if (Set.copyOf(named).size() < named.size()) {
            throw new ApiException(
                    ErrorCode.DUPLICATE_RESOURCE, "the request changes one credential of this user twice");
        }
    }

    /** Whether the user has every credential that this valid change deletes. */
    boolean appliesTo(Map<String, String> settings) {
        return deletions.stream()
                .allMatch(
                        each -> settings.containsKey(mechanism(each.mechanism()).mechanismName()));
    }

    /** The user's settings after this valid change; the quotas among them stay. */
    Map<String, String> applyTo(Map<String, String> settings) {
        Map<String, String> after = new TreeMap<>(settings);
        deletions.forEach(each -> after.remove(mechanism(each.mechanism()).mechanismName()));
        for (ScramCredentialUpsertion each : upsertions) {
            ScramMechanism mechanism = mechanism(each.mechanism());
            after.put(
                    mechanism.mechanismName(),
                    mechanism
                            .credential(each.saltedPassword(), each.salt(), each.iterations())
                            .encode());
        }
        return after;
    }

    private static ScramMechanism mechanism(byte id) {
        return ScramMechanism.withId(id)
                .orElseThrow(() -> new ApiException(
                        ErrorCode.UNSUPPORTED_SASL_MECHANISM, "no SCRAM mechanism has the number " + id));
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new ApiException(ErrorCode.UNACCEPTABLE_CREDENTIAL, problem);
        }
    }
}
