package io.moldau.admin;

import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.AlterUserScramCredentialsRequest;
import io.moldau.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialDeletion;
import io.moldau.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialUpsertion;
import io.moldau.protocol.message.AlterUserScramCredentialsResponse;
import io.moldau.protocol.message.AlterUserScramCredentialsResponse.AlterUserScramCredentialsResult;
import io.moldau.protocol.message.DescribeUserScramCredentialsRequest;
import io.moldau.protocol.message.DescribeUserScramCredentialsResponse;
import io.moldau.protocol.message.DescribeUserScramCredentialsResponse.DescribeUserScramCredentialsResult;
import io.moldau.protocol.security.ScramMechanism;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** {@link UserAdmin} over Kafka's protocol. */
final class ClusterUsers implements UserAdmin {
    private static final int SALT_BITS = 130;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final RequestRouter router;

    ClusterUsers(RequestRouter router) {
        this.router = router;
    }

    @Override
    public CompletableFuture<SortedMap<String, Map<ScramMechanism, Integer>>> describe() {
        return router.sendToAny(
                        new DescribeUserScramCredentialsRequest(null), DescribeUserScramCredentialsResponse.class)
                .thenApply(answer -> {
                    ResponseErrors.check(answer.errorCode(), answer.errorMessage());
                    SortedMap<String, Map<ScramMechanism, Integer>> users = new TreeMap<>();
                    answer.results().forEach(result -> users.put(result.user(), iterations(result)));
                    return users;
                });
    }

    private static Map<ScramMechanism, Integer> iterations(DescribeUserScramCredentialsResult result) {
        ResponseErrors.check(result.errorCode(), result.errorMessage());
        Map<ScramMechanism, Integer> found = new EnumMap<>(ScramMechanism.class);
        result.credentialInfos()
                .forEach(info -> ScramMechanism.withId(info.mechanism())
                        .ifPresent(mechanism -> found.put(mechanism, info.iterations())));
        return found;
    }

    @Override
    public CompletableFuture<Void> alter(String user, List<Password> set, Set<ScramMechanism> deleted) {
        AlterUserScramCredentialsRequest request = request(user, set, deleted);
        return router.sendToController(
                        request,
                        request.apiKey().highestVersion(),
                        AlterUserScramCredentialsResponse.class,
                        answer -> check(answer.results()))
                .thenAccept(done -> {});
    }

    static void check(List<AlterUserScramCredentialsResult> results) {
        results.forEach(result -> ResponseErrors.check(result.errorCode(), result.errorMessage()));
    }

    static AlterUserScramCredentialsRequest request(String user, List<Password> set, Set<ScramMechanism> deleted) {
        return new AlterUserScramCredentialsRequest(
                deleted.stream()
                        .map(mechanism -> new ScramCredentialDeletion(user, mechanism.id()))
                        .toList(),
                set.stream().map(password -> upsertion(user, password)).toList());
    }

    private static ScramCredentialUpsertion upsertion(String user, Password password) {
        if (password.text().isEmpty()) {
            throw new ApiException(ErrorCode.UNACCEPTABLE_CREDENTIAL, "the password is empty");
        }
        // The broker checks this too, but only after this process has computed all iterations.
        ScramMechanism.checkIterations(password.iterations());
        // Kafka's salt format, which brokers also fake for unknown users: any other format would reveal who exists.
        byte[] salt =
                new BigInteger(SALT_BITS, RANDOM).toString(Character.MAX_RADIX).getBytes(StandardCharsets.UTF_8);
        return new ScramCredentialUpsertion(
                user,
                password.mechanism().id(),
                password.iterations(),
                salt,
                password.mechanism().saltedPassword(password.text(), salt, password.iterations()));
    }
}
