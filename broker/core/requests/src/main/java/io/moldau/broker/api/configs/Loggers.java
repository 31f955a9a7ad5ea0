package io.moldau.broker.api.configs;

import io.moldau.config.ConfigSource;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The loggers of this broker as a resource whose settings are their levels (KIP-412). A change is in force at once, is
 * not stored, and is lost when the process ends.
 */
public final class Loggers {

    private static final List<String> LEVELS = List.of("TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL");

    private final int brokerId;
    private final LogLevels levels;

    public Loggers(int brokerId, LogLevels levels) {
        this.brokerId = brokerId;
        this.levels = levels;
    }

    /**
     * The level in force of each logger, in the order of their names.
     *
     * @throws ApiException when {@code resource} is not this broker
     */
    List<DescribeConfigsResourceResult> describe(ConfigResource resource) {
        resource.requireBroker(brokerId);
        return new TreeMap<>(levels.levels())
                .entrySet().stream()
                        .map(logger -> DescribeConfigsResourceResult.builder()
                                .name(logger.getKey())
                                .value(logger.getValue())
                                .configSource(ConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG.code())
                                .build())
                        .toList();
    }

    /**
     * Changes all named levels, or none.
     *
     * @param validateOnly check the changes without making them
     * @return the error, or nothing on success
     */
    Optional<ApiException> alter(ConfigResource resource, List<ConfigEdit> edits, boolean validateOnly) {
        try {
            resource.requireBroker(brokerId);
            ConfigEdit.requireDistinct(edits);
            Map<String, String> known = levels.levels();
            edits.forEach(edit -> check(edit, known));
        } catch (ApiException e) {
            return Optional.of(e);
        }
        if (!validateOnly) {
            edits.forEach(edit ->
                    levels.set(edit.name(), edit.operation() == ConfigEdit.Operation.DELETE ? null : edit.value()));
        }
        return Optional.empty();
    }

    private static void check(ConfigEdit edit, Map<String, String> known) {
        if (!known.containsKey(edit.name())) {
            throw new ApiException(ErrorCode.INVALID_CONFIG, "there is no logger " + edit.name());
        }
        switch (edit.operation()) {
            case SET -> {
                if (edit.value() == null || !LEVELS.contains(edit.value())) {
                    throw new ApiException(
                            ErrorCode.INVALID_CONFIG,
                            edit.name() + "=" + edit.value() + ": must be one of " + String.join(", ", LEVELS));
                }
            }
            case DELETE -> {
                if (edit.name().equals(LogLevels.ROOT)) {
                    throw new ApiException(ErrorCode.INVALID_REQUEST, "the root logger has no other to inherit from");
                }
            }
            case APPEND, SUBTRACT ->
                throw new ApiException(
                        ErrorCode.INVALID_REQUEST, "a log level is not a list: it can only be set or removed");
        }
    }
}
