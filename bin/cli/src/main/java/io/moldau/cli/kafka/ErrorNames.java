package io.moldau.cli.kafka;

import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Errors under the names of the exceptions that Kafka's tools print, as scripts look for them. */
final class ErrorNames {

    /** The exceptions that are not named after their error. */
    private static final Map<ErrorCode, String> OTHERS = Map.of(
            ErrorCode.REQUEST_TIMED_OUT,
            "Timeout",
            ErrorCode.TOPIC_ALREADY_EXISTS,
            "TopicExists",
            ErrorCode.INVALID_CONFIG,
            "InvalidConfiguration",
            ErrorCode.NON_EMPTY_GROUP,
            "GroupNotEmpty",
            ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
            "TransactionalIdAuthorization",
            ErrorCode.TOPIC_AUTHORIZATION_FAILED,
            "TopicAuthorization",
            ErrorCode.GROUP_AUTHORIZATION_FAILED,
            "GroupAuthorization",
            ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
            "ClusterAuthorization");

    private ErrorNames() {}

    /** Such as {@code org.apache.kafka.common.errors.TopicExistsException: Topic 'orders' already exists.} */
    static String describe(ApiException failure) {
        String name = OTHERS.getOrDefault(failure.error(), regular(failure.error()));
        return "org.apache.kafka.common.errors." + name + "Exception: " + failure.getMessage();
    }

    private static String regular(ErrorCode error) {
        return Arrays.stream(error.name().split("_", -1))
                .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                .collect(Collectors.joining());
    }
}
