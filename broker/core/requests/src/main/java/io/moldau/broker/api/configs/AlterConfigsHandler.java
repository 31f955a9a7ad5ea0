package io.moldau.broker.api.configs;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.AlterConfigsRequest;
import io.moldau.protocol.message.AlterConfigsRequest.AlterConfigsResource;
import io.moldau.protocol.message.AlterConfigsResponse;
import io.moldau.protocol.message.AlterConfigsResponse.AlterConfigsResourceResponse;
import io.moldau.protocol.security.Principal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Replaces all settings of a topic or broker at once, for clients that cannot change single settings. */
public final class AlterConfigsHandler
        implements PermittingHandler<AlterConfigsRequest, Map<ConfigResource, ApiException>> {

    private final ConfigChanges changes;
    private final ConfigPolicy policy;

    public AlterConfigsHandler(ConfigChanges changes) {
        this(changes, ConfigPolicy.NONE);
    }

    /** Stores only the changes that {@code policy} accepts. */
    public AlterConfigsHandler(ConfigChanges changes, ConfigPolicy policy) {
        this.policy = policy;
        this.changes = changes;
    }

    @Override
    public Map<ConfigResource, ApiException> permit(Access access, Request request, AlterConfigsRequest message) {
        return ConfigChanges.denials(access, message.resources(), AlterConfigsHandler::resource);
    }

    @Override
    public void handle(Request request, AlterConfigsRequest message, Map<ConfigResource, ApiException> denials) {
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
            AlterConfigsRequest message,
            Consumer<AlterConfigsResponse> respond) {
        ConfigPolicy.Guarded guarded = policy.guard(client.toString(), changes);
        changes.forEachAllowed(
                denials,
                message.resources(),
                AlterConfigsHandler::resource,
                (requested, done) -> guarded.change(
                        resource(requested),
                        () -> edits(requested),
                        (validator, before) -> {
                            requireAwaited.run();
                            return replacement(requested, validator);
                        },
                        message.validateOnly(),
                        done),
                AlterConfigsHandler::response,
                responses -> respond.accept(
                        AlterConfigsResponse.builder().responses(responses).build()));
    }

    private static Map<String, String> replacement(AlterConfigsResource requested, ConfigValidator validator) {
        return ConfigEdit.apply(edits(requested), Map.of(), validator);
    }

    private static List<ConfigEdit> edits(AlterConfigsResource requested) {
        return requested.configs().stream()
                .map(config -> new ConfigEdit(config.name(), ConfigEdit.Operation.SET, config.value()))
                .toList();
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
