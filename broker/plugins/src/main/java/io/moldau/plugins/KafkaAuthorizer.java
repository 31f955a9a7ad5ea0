package io.moldau.plugins;

import io.moldau.broker.security.acl.AclAdminPort;
import io.moldau.broker.security.acl.AuthorizerPort;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.CreateAclsRequest;
import io.moldau.protocol.message.CreateAclsResponse;
import io.moldau.protocol.message.DeleteAclsRequest;
import io.moldau.protocol.message.DeleteAclsResponse;
import io.moldau.protocol.message.DescribeAclsRequest;
import io.moldau.protocol.message.DescribeAclsResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Kafka's {@link Authorizer} behind the broker's ports. */
final class KafkaAuthorizer implements AuthorizerPort, AclAdminPort {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaAuthorizer.class);

    private final Authorizer authorizer;
    private final Map<String, String> addresses = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<Void>> readiness = new ConcurrentHashMap<>();

    /** Futures of our own, by listener, so that a loop that reads one runs none of the plug-in's code. */
    private final CompletableFuture<Map<String, CompletableFuture<Void>>> started = new CompletableFuture<>();

    KafkaAuthorizer(Authorizer authorizer) {
        this.authorizer = authorizer;
    }

    /** Does not wait for the listeners: an authorizer may get its rules from the cluster that this broker joins. */
    void start(AuthorizerServerInfo info) {
        info.endpoints()
                .forEach(each -> addresses.put(each.listenerName().orElseThrow(), each.host() + ":" + each.port()));
        Map<String, CompletableFuture<Void>> listeners = new HashMap<>();
        authorizer.start(info).forEach((endpoint, stage) -> {
            String listener = endpoint.listenerName().orElseThrow();
            CompletableFuture<Void> ready = new CompletableFuture<>();
            listeners.put(listener, ready);
            var unused = stage.whenComplete((done, failure) -> {
                if (failure == null) {
                    ready.complete(null);
                } else {
                    // The cause comes first, as the broker ends.
                    try {
                        LOG.error("the authorizer has failed to start for listener {}", listener, failure);
                    } finally {
                        ready.completeExceptionally(new IllegalStateException("the authorizer has failed to start"));
                    }
                }
            });
        });
        started.complete(Map.copyOf(listeners));
    }

    /** A listener for which the authorizer has returned no future waits for all the others. */
    @Override
    public CompletableFuture<Void> ready(String listener) {
        return readiness.computeIfAbsent(
                listener,
                name -> started.thenCompose(listeners -> listeners.containsKey(name)
                        ? listeners.get(name)
                        : CompletableFuture.allOf(listeners.values().toArray(CompletableFuture<?>[]::new))));
    }

    @Override
    public List<Boolean> authorize(Caller caller, List<Question> questions) {
        List<Action> actions = questions.stream().map(KafkaAuthorizer::action).toList();
        List<Boolean> answers = authorizer.authorize(context(caller), actions).stream()
                .map(result -> result == AuthorizationResult.ALLOWED)
                .toList();
        if (answers.size() != actions.size()) {
            throw new IllegalStateException(
                    "the authorizer has returned " + answers.size() + " results for " + actions.size() + " actions");
        }
        return answers;
    }

    private static Action action(Question question) {
        return new Action(
                AclOperation.fromCode(question.operation().code()),
                new ResourcePattern(
                        ResourceType.fromCode(question.type().code()), question.name(), PatternType.LITERAL),
                question.references(),
                question.logIfAllowed(),
                question.logIfDenied());
    }

    @Override
    public boolean authorizeAny(
            Caller caller,
            io.moldau.protocol.security.acl.AclOperation operation,
            io.moldau.protocol.security.acl.ResourceType type) {
        return authorizer.authorizeByResourceType(
                        context(caller), AclOperation.fromCode(operation.code()), ResourceType.fromCode(type.code()))
                == AuthorizationResult.ALLOWED;
    }

    @Override
    public DescribeAclsResponse describe(DescribeAclsRequest request) {
        return administer("list", () -> AclMessages.described(authorizer.acls(AclMessages.filter(request))));
    }

    @Override
    public CreateAclsResponse create(Caller caller, CreateAclsRequest request) {
        return administer(
                "create", () -> AclMessages.create(request, acls -> authorizer.createAcls(context(caller), acls)));
    }

    @Override
    public DeleteAclsResponse delete(Caller caller, DeleteAclsRequest request) {
        return administer(
                "delete",
                () -> AclMessages.deleted(authorizer.deleteAcls(context(caller), AclMessages.filters(request))));
    }

    /** Gives a failure the error that Kafka's clients expect for its class. */
    private static <T> T administer(String verb, Callable<T> work) {
        try {
            return work.call();
        } catch (ApiException refused) {
            throw refused;
        } catch (Exception | LinkageError e) {
            LOG.warn("the authorizer has failed to {} ACLs", verb, e);
            ApiError error = ApiError.fromThrowable(e);
            ErrorCode code = ErrorCode.of(error.error().code());
            throw code == ErrorCode.UNKNOWN_SERVER_ERROR
                    ? new ApiException(code, "the authorizer has failed to " + verb + " ACLs; see the broker's log")
                    : new ApiException(code, error.messageWithFallback());
        }
    }

    private RequestContext context(Caller caller) {
        return RequestContexts.of(caller, addresses.getOrDefault(caller.listener(), ":0"));
    }
}
