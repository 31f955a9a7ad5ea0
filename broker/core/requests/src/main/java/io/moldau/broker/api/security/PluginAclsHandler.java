package io.moldau.broker.api.security;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.security.acl.AclAdminPort;
import io.moldau.broker.security.acl.AuthorizerPort.Caller;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Passes DescribeAcls, CreateAcls or DeleteAcls to an authorizer that is a plug-in. */
public final class PluginAclsHandler<Q extends ApiMessage> implements ApiHandler<Q> {

    private interface Operation<Q> {
        ApiMessage apply(AclAdminPort acls, Caller caller, Q message);
    }

    private final Plugin<AclAdminPort> plugin;
    private final ApiHandler<Q> withoutAcls;
    private final Operation<Q> operation;

    /** @param withoutAcls knows the API and the form of its failures */
    private PluginAclsHandler(Plugin<AclAdminPort> plugin, ApiHandler<Q> withoutAcls, Operation<Q> operation) {
        this.plugin = plugin;
        this.withoutAcls = withoutAcls;
        this.operation = operation;
    }

    /** The handlers of the three APIs. */
    public static List<ApiHandler<?>> all(Plugin<AclAdminPort> plugin, Loop storeLoop) {
        return List.of(
                new PluginAclsHandler<>(
                        plugin, new DescribeAclsHandler(null), (acls, caller, message) -> acls.describe(message)),
                new PluginAclsHandler<>(plugin, new CreateAclsHandler(null, storeLoop), AclAdminPort::create),
                new PluginAclsHandler<>(plugin, new DeleteAclsHandler(null, storeLoop), AclAdminPort::delete));
    }

    @Override
    public ApiKey api() {
        return withoutAcls.api();
    }

    @Override
    public void handle(Request request, Q message) {
        Caller caller = request.caller();
        answer(request, plugin, acls -> {
            try {
                request.requireAwaited();
                return operation.apply(acls, caller, message);
            } catch (ApiException refused) {
                // No fault of the plug-in: many have no ACLs, and throw.
                return Objects.requireNonNull(failure(message, refused));
            }
        });
    }

    /** Answers a request with what a plug-in returns, in a lane that no decision waits in. */
    static <P> void answer(Request request, Plugin<P> plugin, Function<P, ApiMessage> work) {
        String lane = request.header().apiKey() + " of " + request.identity().principal();
        plugin.call(lane, work, request.loop(), (response, failure) -> {
            if (response == null) {
                throw error(plugin, failure);
            }
            request.respond(response);
        });
        request.parked();
    }

    /** The text of a failure is not passed on: it may have a secret. */
    private static ApiException error(Plugin<?> plugin, @Nullable Throwable failure) {
        return failure instanceof TimeoutException || failure instanceof RejectedExecutionException
                ? new ApiException(ErrorCode.REQUEST_TIMED_OUT, plugin + " has not answered in time")
                : new ApiException(ErrorCode.UNKNOWN_SERVER_ERROR, plugin + " has failed; see the broker's log");
    }

    @Override
    public @Nullable ApiMessage failure(Q message, ApiException error) {
        return withoutAcls.failure(message, error);
    }
}
