package io.moldau.broker.api.security;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.cluster.Duplicates;
import io.moldau.broker.network.Request;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.cluster.StoredNames;
import io.moldau.controller.store.ClientSettings;
import io.moldau.controller.store.MetadataStore;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.DescribeUserScramCredentialsRequest;
import io.moldau.protocol.message.DescribeUserScramCredentialsRequest.UserName;
import io.moldau.protocol.message.DescribeUserScramCredentialsResponse;
import io.moldau.protocol.message.DescribeUserScramCredentialsResponse.CredentialInfo;
import io.moldau.protocol.message.DescribeUserScramCredentialsResponse.DescribeUserScramCredentialsResult;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Lists which users have SCRAM credentials in ZooKeeper, without the credentials (KIP-554). */
public final class DescribeUserScramCredentialsHandler implements ApiHandler<DescribeUserScramCredentialsRequest> {

    /** The numbers of the mechanisms in the protocol, by their keys among the settings of a user. */
    private static final Map<String, Byte> MECHANISMS = Map.of("SCRAM-SHA-256", (byte) 1, "SCRAM-SHA-512", (byte) 2);

    private static final Pattern ITERATIONS = Pattern.compile("(?:^|,)iterations=(\\d{1,9})(?:,|$)");

    private final MetadataStore store;
    private final Loop storeLoop;

    public DescribeUserScramCredentialsHandler(MetadataStore store, Loop storeLoop) {
        this.store = store;
        this.storeLoop = storeLoop;
    }

    @Override
    public ApiKey api() {
        return ApiKey.DESCRIBE_USER_SCRAM_CREDENTIALS;
    }

    @Override
    public void handle(Request request, DescribeUserScramCredentialsRequest message) {
        storeLoop.run(() -> ClientSettings.read(store, read -> {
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
        }));
    }

    @Override
    public DescribeUserScramCredentialsResponse failure(
            DescribeUserScramCredentialsRequest message, ApiException error) {
        return DescribeUserScramCredentialsResponse.builder()
                .errorCode(error.error().code())
                .errorMessage(error.getMessage())
                .build();
    }

    private static Map<String, List<CredentialInfo>> credentials(Map<ConfigEntity, Map<String, String>> settings) {
        Map<String, List<CredentialInfo>> credentials = new TreeMap<>();
        settings.forEach((entity, values) -> {
            String user = StoredNames.decode(entity.name());
            if (entity.kind() == ConfigEntity.Kind.USERS && !entity.name().contains("/") && user != null) {
                List<CredentialInfo> infos = new ArrayList<>();
                values.forEach((key, value) -> {
                    Matcher iterations = ITERATIONS.matcher(value);
                    Byte mechanism = MECHANISMS.get(key);
                    if (mechanism != null && iterations.find()) {
                        infos.add(new CredentialInfo(mechanism, Integer.parseInt(iterations.group(1))));
                    }
                });
                if (!infos.isEmpty()) {
                    credentials.put(user, infos);
                }
            }
        });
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
