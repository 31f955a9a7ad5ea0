package com.example.plugins;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;

/**
 * Decides by the name of the user: admin, broker, ANONYMOUS and all may do everything, only-OPERATION that operation,
 * and any other everything with the resources that begin with its name and a hyphen. For the users throwing, sleeping and
 * hanging it does what their names say. It keeps ACLs in memory, and they decide nothing.
 */
public class NameAuthorizer implements Authorizer {

    private static final Set<String> UNLIMITED = Set.of("admin", "broker", "ANONYMOUS", "all");

    private final Set<AclBinding> acls = ConcurrentHashMap.newKeySet();

    @Override
    public void configure(Map<String, ?> settings) {}

    @Override
    public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo info) {
        return info.endpoints().stream()
                .collect(Collectors.toMap(each -> each, each -> CompletableFuture.<Void>completedFuture(null)));
    }

    @Override
    public List<AuthorizationResult> authorize(AuthorizableRequestContext context, List<Action> actions) {
        String user = context.principal().getName();
        switch (user) {
            case "throwing" -> throw new StackOverflowError("as this user wishes");
            case "sleeping" -> LockSupport.parkNanos(1_000_000_000);
            case "hanging" -> {
                new Recorder("hanging").record(context.clientId());
                new Semaphore(0).acquireUninterruptibly();
            }
            default -> {}
        }
        return actions.stream()
                .map(action -> result(mayAlways(user, action.operation())
                        || (action.resourcePattern().name().startsWith(user + "-") && !user.startsWith("only-"))))
                .toList();
    }

    @Override
    public AuthorizationResult authorizeByResourceType(
            AuthorizableRequestContext context, AclOperation operation, ResourceType type) {
        String user = context.principal().getName();
        return result(mayAlways(user, operation) || !user.startsWith("only-"));
    }

    private static boolean mayAlways(String user, AclOperation operation) {
        return UNLIMITED.contains(user)
                || (user.startsWith("only-") && user.toUpperCase(Locale.ROOT).equals("ONLY-" + operation));
    }

    static AuthorizationResult result(boolean isAllowed) {
        return isAllowed ? AuthorizationResult.ALLOWED : AuthorizationResult.DENIED;
    }

    /** Refuses the ACLs of the user refused, and completes on another thread. */
    @Override
    public List<? extends CompletionStage<AclCreateResult>> createAcls(
            AuthorizableRequestContext context, List<AclBinding> created) {
        return created.stream()
                .map(acl -> CompletableFuture.supplyAsync(() -> {
                    if (acl.entry().principal().equals("User:refused")) {
                        return new AclCreateResult(new PolicyViolationException("not for this user"));
                    }
                    acls.add(acl);
                    return AclCreateResult.SUCCESS;
                }))
                .toList();
    }

    @Override
    public List<? extends CompletionStage<AclDeleteResult>> deleteAcls(
            AuthorizableRequestContext context, List<AclBindingFilter> filters) {
        return filters.stream()
                .map(filter -> {
                    List<AclBinding> selected = select(filter);
                    selected.forEach(acls::remove);
                    return CompletableFuture.completedFuture(new AclDeleteResult(selected.stream()
                            .map(AclDeleteResult.AclBindingDeleteResult::new)
                            .toList()));
                })
                .toList();
    }

    @Override
    public Iterable<AclBinding> acls(AclBindingFilter filter) {
        return select(filter);
    }

    /** Throws for the user unsupported, as Apache Ranger's authorizer does for all. */
    private List<AclBinding> select(AclBindingFilter filter) {
        if ("User:unsupported".equals(filter.entryFilter().principal())) {
            throw new UnsupportedOperationException("these ACLs are elsewhere");
        }
        return acls.stream().filter(filter::matches).toList();
    }

    @Override
    public void close() {}
}
