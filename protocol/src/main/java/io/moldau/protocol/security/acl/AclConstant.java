package io.moldau.protocol.security.acl;

import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A constant of one of the enums that make up an ACL. */
public interface AclConstant {

    /** The name of the enum constant, which Kafka's tools print, such as {@code CLUSTER_ACTION}. */
    String name();

    /** The code in requests and responses. */
    byte code();

    /** The name in ZooKeeper and in the audit log, such as {@code ClusterAction}. */
    default String title() {
        return Stream.of(name().split("_"))
                .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                .collect(Collectors.joining());
    }

    /**
     * The constant with a code.
     *
     * @throws ApiException INVALID_REQUEST if there is none, or for 0, which stands for an unknown one
     */
    static <T extends AclConstant> T of(Class<T> type, byte code) {
        return Stream.of(type.getEnumConstants())
                .filter(constant -> code != 0 && constant.code() == code)
                .findFirst()
                .orElseThrow(() -> new ApiException(
                        ErrorCode.INVALID_REQUEST, "no " + type.getSimpleName() + " has the code " + code));
    }

    /** The constant with a name or title; case, hyphens and underscores do not matter. */
    static <T extends AclConstant> Optional<T> named(Class<T> type, String name) {
        String letters = name.replace("_", "").replace("-", "");
        return Stream.of(type.getEnumConstants())
                .filter(constant -> constant.name().replace("_", "").equalsIgnoreCase(letters))
                .findFirst();
    }
}
