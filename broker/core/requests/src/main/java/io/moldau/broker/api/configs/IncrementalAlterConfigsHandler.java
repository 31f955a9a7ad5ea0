package io.moldau.broker.api.configs;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.IncrementalAlterConfigsRequest;
import io.moldau.protocol.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import io.moldau.protocol.message.IncrementalAlterConfigsResponse;
import io.moldau.protocol.message.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;
import io.moldau.protocol.security.Principal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Changes single settings of any config resource, or levels of this broker's loggers, and leaves the others alone. */
public final class IncrementalAlterConfigsHandler
        implements PermittingHandler<IncrementalAlterConfigsRequest, Map<ConfigResource, ApiException>> {

    private final ConfigChanges changes;
    private final ConfigPolicy policy;
    private final Loggers loggers;

    public IncrementalAlterConfigsHandler(ConfigChanges changes, Loggers loggers) {
        this(changes, loggers, ConfigPolicy.NONE);
    }

    /** Stores only the changes that {@code policy} accepts. */
    public IncrementalAlterConfigsHandler(ConfigChanges changes, Loggers loggers, ConfigPolicy policy) {
        this.policy = policy;
        this.changes = changes;
        this.loggers = loggers;
    }

    @Override
    public Map<ConfigResource, ApiException> permit(
            Access access, Request request, IncrementalAlterConfigsRequest message) {
        return ConfigChanges.denials(access, message.resources(), IncrementalAlterConfigsHandler::resource);
    }

    @Override
    public void handle(
            Request request, IncrementalAlterConfigsRequest message, Map<ConfigResource, ApiException> denials) {
        answer(request.identity().principal(), denials, request::requireAwaited, message, request::respond);
    }

    /**
     * Answers once, on the store's loop; the results are in the order of the request.
     *
     * @param requireAwaited throws an {@link ApiException} once the client has given up
     */
    void answer(
            Principal client,
            Map<ConfigResource, ApiException> denials,
            Runnable requireAwaited,
            IncrementalAlterConfigsRequest message,
            Consumer<IncrementalAlterConfigsResponse> respond) {
        ConfigPolicy.Guarded guarded = policy.guard(client.toString(), changes);
        changes.forEachAllowed(
                denials,
                message.resources(),
                IncrementalAlterConfigsHandler::resource,
                (requested, done) -> {
                    if (requested.resourceType() == ConfigResource.BROKER_LOGGER) {
                        done.accept(alterLoggers(requested, message.validateOnly()));
                    } else {
                        guarded.change(
                                resource(requested),
                                () -> edits(requested),
                                (validator, before) -> {
                                    requireAwaited.run();
                                    return edit(requested, validator, before);
                                },
                                message.validateOnly(),
                                done);
                    }
                },
                IncrementalAlterConfigsHandler::response,
                responses -> respond.accept(IncrementalAlterConfigsResponse.builder()
                        .responses(responses)
                        .build()));
    }

    private static Map<String, String> edit(
            AlterConfigsResource requested, ConfigValidator validator, Map<String, String> before) {
        return ConfigEdit.apply(edits(requested), before, validator);
    }

    private static List<ConfigEdit> edits(AlterConfigsResource requested) {
        return requested.configs().stream()
                .map(config -> ConfigEdit.of(config.name(), config.configOperation(), config.value()))
                .toList();
    }

    private Optional<ApiException> alterLoggers(AlterConfigsResource requested, boolean validateOnly) {
        try {
            return loggers.alter(resource(requested), edits(requested), validateOnly);
        } catch (ApiException e) {
            return Optional.of(e);
        }
    }

    private static ConfigResource resource(AlterConfigsResource requested) {
        return new ConfigResource(requested.resourceType(), requested.resourceName());
    }

    private static AlterConfigsResourceResponse response(
            AlterConfigsResource requested, Optional<ApiException> refusal) {
        return AlterConfigsResourceResponse.builder()
                .errorCode(
                        refusal.map(ApiException::error).orElse(ErrorCode.NONE).code())
                .errorMessage(refusal.map(ApiException::getMessage).orElse(null))
                .resourceType(requested.resourceType())
                .resourceName(requested.resourceName())
                .build();
    }
}
