package io.moldau.broker.api.security;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.Duplicates;
import io.moldau.broker.network.Request;
import io.moldau.controller.users.ScramUsers;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.DescribeUserScramCredentialsRequest;
import io.moldau.protocol.message.DescribeUserScramCredentialsRequest.UserName;
import io.moldau.protocol.message.DescribeUserScramCredentialsResponse;
import io.moldau.protocol.message.DescribeUserScramCredentialsResponse.CredentialInfo;
import io.moldau.protocol.message.DescribeUserScramCredentialsResponse.DescribeUserScramCredentialsResult;
import io.moldau.protocol.security.ScramMechanism;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Lists which users have SCRAM credentials in ZooKeeper, without the credentials (KIP-554). */
public final class DescribeUserScramCredentialsHandler implements ApiHandler<DescribeUserScramCredentialsRequest> {

    private final ScramUsers users;

    public DescribeUserScramCredentialsHandler(ScramUsers users) {
        this.users = users;
    }

    @Override
    public void handle(Request request, DescribeUserScramCredentialsRequest message) {
        users.describe(read -> {
            if (read.isDone()) {
                request.respond(DescribeUserScramCredentialsResponse.builder()
                        .errorMessage(null)
                        .results(results(message.users(), credentials(read.value())))
                        .build());
            } else {
                request.respond(failure(
                        message,
                        new ApiException(
                                ErrorCode.UNKNOWN_SERVER_ERROR, "the credentials could not be read: " + read)));
            }
        });
    }

    @Override
    public DescribeUserScramCredentialsResponse failure(
            DescribeUserScramCredentialsRequest message, ApiException error) {
        return DescribeUserScramCredentialsResponse.builder()
                .errorCode(error.error().code())
                .errorMessage(error.getMessage())
                .build();
    }

    private static Map<String, List<CredentialInfo>> credentials(Map<String, Map<ScramMechanism, Integer>> users) {
        Map<String, List<CredentialInfo>> credentials = new TreeMap<>();
        users.forEach((user, iterations) -> credentials.put(
                user,
                iterations.entrySet().stream()
                        .map(each -> new CredentialInfo(each.getKey().id(), each.getValue()))
                        .toList()));
        return credentials;
    }

    /** @param requested null or empty for all users */
    private static List<DescribeUserScramCredentialsResult> results(
            @Nullable List<UserName> requested, Map<String, List<CredentialInfo>> credentials) {
        if (requested == null || requested.isEmpty()) {
            return credentials.entrySet().stream()
                    .map(user -> result(user.getKey())
                            .credentialInfos(user.getValue())
                            .build())
                    .toList();
        }
        List<String> names = requested.stream().map(UserName::name).toList();
        Set<String> duplicates = Duplicates.in(names);
        return names.stream()
                .distinct()
                .map(name -> {
                    if (duplicates.contains(name)) {
                        return failed(name, ErrorCode.DUPLICATE_RESOURCE, "the request names this user twice");
                    }
                    List<CredentialInfo> infos = credentials.get(name);
                    return infos == null
                            ? failed(name, ErrorCode.RESOURCE_NOT_FOUND, "the user has no SCRAM credentials")
                            : result(name).credentialInfos(infos).build();
                })
                .toList();
    }

    private static DescribeUserScramCredentialsResult.Builder result(String user) {
        return DescribeUserScramCredentialsResult.builder().user(user).errorMessage(null);
    }

    private static DescribeUserScramCredentialsResult failed(String user, ErrorCode error, String message) {
        return result(user).errorCode(error.code()).errorMessage(message).build();
    }
}
