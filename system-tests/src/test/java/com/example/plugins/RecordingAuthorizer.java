package com.example.plugins;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;

/** Records its life as {@code authorizer}, and for each user the contexts as {@code USER.context} and the actions. */
public final class RecordingAuthorizer extends NameAuthorizer {

    private final Recorder life = new Recorder("authorizer");

    @Override
    public void configure(Map<String, ?> settings) {
        life.record("configure", settings.get("broker.id"), settings.get("super.users"), settings.get("example.key"));
    }

    @Override
    public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo info) {
        life.record(
                "start",
                info.brokerId(),
                info.clusterResource().clusterId().length(),
                info.endpoints().stream().map(RecordingAuthorizer::text).toList(),
                text(info.interBrokerEndpoint()),
                info.earlyStartListeners());
        return super.start(info);
    }

    private static String text(Endpoint endpoint) {
        return endpoint.listenerName().orElseThrow() + "/" + endpoint.securityProtocol() + "/" + endpoint.host();
    }

    @Override
    public List<AuthorizationResult> authorize(AuthorizableRequestContext context, List<Action> actions) {
        actions.forEach(action -> record(context, text(action)));
        return super.authorize(context, actions);
    }

    private static String text(Action action) {
        return "%s %s %s x%d%s%s"
                .formatted(
                        action.operation(),
                        action.resourcePattern().resourceType(),
                        action.resourcePattern().resourceType() == ResourceType.DELEGATION_TOKEN
                                ? "random"
                                : action.resourcePattern().name(),
                        action.resourceReferenceCount(),
                        action.logIfAllowed() ? " logIfAllowed" : "",
                        action.logIfDenied() ? " logIfDenied" : "");
    }

    @Override
    public AuthorizationResult authorizeByResourceType(
            AuthorizableRequestContext context, AclOperation operation, ResourceType type) {
        record(context, operation + " any " + type);
        return super.authorizeByResourceType(context, operation, type);
    }

    @Override
    public List<? extends CompletionStage<AclCreateResult>> createAcls(
            AuthorizableRequestContext context, List<AclBinding> created) {
        record(context, "createAcls " + created);
        return super.createAcls(context, created);
    }

    @Override
    public List<? extends CompletionStage<AclDeleteResult>> deleteAcls(
            AuthorizableRequestContext context, List<AclBindingFilter> filters) {
        record(context, "deleteAcls " + filters);
        return super.deleteAcls(context, filters);
    }

    @Override
    public Iterable<AclBinding> acls(AclBindingFilter filter) {
        life.record("acls", filter);
        return super.acls(filter);
    }

    private static void record(AuthorizableRequestContext context, Object arguments) {
        RequestContext whole = (RequestContext) context;
        String user = context.principal().getName();
        new Recorder(user).record(whole.header.apiKey(), arguments);
        new Recorder(user + ".context")
                .record(
                        context.principal().getClass().getSimpleName(),
                        context.principal(),
                        context.principal().tokenAuthenticated(),
                        context.listenerName(),
                        context.securityProtocol(),
                        context.clientAddress(),
                        context.clientId().replaceAll("[0-9]", ""),
                        whole.clientInformation,
                        whole.fromPrivilegedListener);
    }

    @Override
    public void close() {
        life.record("close");
    }
}
