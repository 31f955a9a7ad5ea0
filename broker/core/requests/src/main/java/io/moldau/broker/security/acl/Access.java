package io.moldau.broker.security.acl;

import io.moldau.broker.security.acl.OpenQuestions.Use;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.ResourcePattern;
import io.moldau.protocol.security.acl.ResourceType;
import java.net.InetAddress;
import java.util.Collection;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * What the client of one request may do, by the ACLs at the time when the request began. Any thread.
 *
 * <p>Each decision goes to the audit log in Kafka's format: denials at INFO, grants at DEBUG, and at TRACE denials on
 * resources that the client did not name. A method that takes a permission throws {@link IllegalStateException} if the
 * row of the API in {@link ApiPermissions} lacks it.
 *
 * <p>A plug-in takes the place of the ACLs and of the audit log, and no loop may wait for it. So each question must
 * first be asked within {@link #decide}; one that was not fails the request with an error that clients retry.
 */
public final class Access {

    /** The name of the audit logger. */
    public static final String LOGGER = "kafka.authorizer.logger";

    /** The access of every client of a broker without an authorizer. */
    public static final Access UNRESTRICTED = new Access(null, null, null, "", "", ApiKey.API_VERSIONS);

    /** The authorized operations in a response whose client did not request them. */
    public static final int NOT_REQUESTED = Integer.MIN_VALUE;

    /** One request can name 100,000 resources, and this many lines would displace those of other clients. */
    static final int MAX_LOGGED_DENIALS = 100;

    private static final Logger AUDIT = LoggerFactory.getLogger(LOGGER);

    private final @Nullable AclImage acls;
    private final PluginAuthorizer.@Nullable Answers answers;

    /** Collects what the plug-in has yet to decide; only during a pass of {@link #decide}. */
    private final @Nullable OpenQuestions open;

    private final String principal;
    private final String host;
    private final ApiKey api;
    private final AtomicInteger denials = new AtomicInteger();

    private Access(
            @Nullable AclImage acls,
            PluginAuthorizer.@Nullable Answers answers,
            @Nullable OpenQuestions open,
            String principal,
            String host,
            ApiKey api) {
        this.acls = acls;
        this.answers = answers;
        this.open = open;
        this.principal = principal;
        this.host = host;
        this.api = api;
    }

    /** The access of a client for a request of one API. */
    public static Access of(AclImage acls, Principal principal, InetAddress host, ApiKey api) {
        return new Access(acls, null, null, principal.toString(), host.getHostAddress(), api);
    }

    static Access of(PluginAuthorizer.Answers answers, ApiKey api) {
        return new Access(null, answers, null, "", "", api);
    }

    /**
     * Computes a value that depends on permissions, and passes it on: at once, or on {@code loop} when a plug-in has
     * answered. On {@code loop}.
     *
     * @param decisions may run several times, with open questions denied, so it must be safe to repeat; only the result
     *     or the {@link ApiException} of its last run counts
     */
    public <T> void decide(Loop loop, Function<Access, T> decisions, Consumer<T> then) {
        if (answers == null) {
            then.accept(decisions.apply(this));
            return;
        }
        OpenQuestions asked = new OpenQuestions();
        T result = null;
        try {
            result = decisions.apply(new Access(null, answers, asked, principal, host, api));
        } catch (ApiException e) {
            if (asked.isEmpty()) {
                throw e;
            }
        }
        if (asked.isEmpty()) {
            then.accept(Objects.requireNonNull(result));
        } else {
            answers.ask(asked, loop, () -> decide(loop, decisions, then));
        }
    }

    /** Whether a plug-in decides, so that each question needs a pass of {@link #decide} first. */
    public boolean isPlugin() {
        return answers != null;
    }

    /** Whether a plug-in has thrown, or has not answered in time, so that a denial may be none of its decisions. */
    public boolean hasFailed() {
        return answers != null && answers.hasFailed();
    }

    /** Whether a plug-in has failed on the entries of a listing, which would seem not to exist. */
    public boolean lacksListing() {
        return answers != null && answers.lacksListing();
    }

    /** Whether the broker has an authorizer. */
    public boolean isRestricted() {
        return acls != null || answers != null;
    }

    /** Whether the client may act as a broker, whatever its request. For exemptions from quotas; not audited, and a plug-in is not asked for it. */
    public boolean hasClusterAction() {
        if (answers != null) {
            return Boolean.TRUE.equals(answers.find(new AttemptedOperation(
                    api, AclOperation.CLUSTER_ACTION, ResourceType.CLUSTER, ResourcePattern.CLUSTER_NAME)));
        }
        return acls == null
                || acls.decide(
                                principal,
                                host,
                                AclOperation.CLUSTER_ACTION,
                                ResourceType.CLUSTER,
                                ResourcePattern.CLUSTER_NAME)
                        .isAllowed();
    }

    /** Whether the decisions for an earlier request still hold for this one. */
    public boolean decidesLike(Access earlier) {
        if (answers != null) {
            return earlier.answers != null && !earlier.hasFailed() && answers.sharesGrantsWith(earlier.answers);
        }
        return acls == earlier.acls && principal.equals(earlier.principal) && host.equals(earlier.host);
    }

    /** Whether the client has a permission on a resource that it named. */
    public boolean allows(Permission permission, String name) {
        return check(permission, name, Level.INFO);
    }

    /** Whether the client has a permission on the cluster. */
    public boolean allows(Permission onCluster) {
        return check(onCluster, ResourcePattern.CLUSTER_NAME, Level.INFO);
    }

    /** For filtering a listing, where a denial is not a failed attempt by the client. */
    public boolean allowsQuietly(Permission permission, String name) {
        return check(permission, name, Level.TRACE);
    }

    /** Checks a cluster permission whose denial is not final, because another permission may suffice. */
    public boolean allowsQuietly(Permission onCluster) {
        return check(onCluster, ResourcePattern.CLUSTER_NAME, Level.TRACE);
    }

    /**
     * Requires a permission.
     *
     * @throws ApiException with the authorisation error of the resource type, if the client lacks it
     */
    public void require(Permission permission, String name) {
        if (!allows(permission, name)) {
            throw new ApiException(permission.type().denial());
        }
    }

    /** The resource names in {@code items} on which the client lacks a permission. Each is decided once, and a plug-in learns how often it occurs. */
    public <T> Set<String> denied(Permission permission, Collection<T> items, Function<T, String> name) {
        if (!isRestricted()) {
            return Set.of();
        }
        Stream<String> names = items.stream().map(name);
        return (isPlugin() ? names : names.distinct())
                .filter(each -> !allows(permission, each))
                .collect(Collectors.toSet());
    }

    /** Whether the client has a permission on at least one resource (KIP-679). */
    public boolean allowsAny(Permission permission) {
        if (answers != null) {
            return answered(
                    answers,
                    new AttemptedOperation(api, listed(permission).operation(), permission.type(), null),
                    Use.NAMED);
        } else if (acls == null) {
            return true;
        }
        boolean allowed = acls.allowsAny(principal, host, listed(permission).operation(), permission.type());
        audit(allowed, Level.INFO, permission, "UNKNOWN", "NONE");
        return allowed;
    }

    /** {@link #allOperations} without those that Kafka 3.9 lacks: the two on the settings of a group. */
    public int operations(ResourceType type, String name) {
        return operations(
                type,
                name,
                operation -> type != ResourceType.GROUP
                        || (operation != AclOperation.DESCRIBE_CONFIGS && operation != AclOperation.ALTER_CONFIGS));
    }

    /** The client's operations on a resource, as the bit field of describe responses (KIP-430). Not audited. */
    public int allOperations(ResourceType type, String name) {
        return operations(type, name, operation -> true);
    }

    private int operations(ResourceType type, String name, Predicate<AclOperation> isReported) {
        int bits = 0;
        for (AclOperation operation : type.operations()) {
            if (isReported.test(operation) && may(operation, type, name)) {
                bits |= 1 << operation.code();
            }
        }
        return bits;
    }

    private boolean may(AclOperation operation, ResourceType type, String name) {
        return answers != null
                ? answered(answers, new AttemptedOperation(api, operation, type, name), Use.OPERATIONS)
                : acls == null
                        || acls.decide(principal, host, operation, type, name).isAllowed();
    }

    /** The client's operations on the cluster; none unless it may describe the cluster. */
    public int clusterOperations() {
        return allows(Permission.DESCRIBE_CLUSTER) ? operations(ResourceType.CLUSTER, ResourcePattern.CLUSTER_NAME) : 0;
    }

    private boolean answered(PluginAuthorizer.Answers known, AttemptedOperation attempt, Use use) {
        Boolean answer = known.find(attempt);
        if (answer != null) {
            return answer;
        } else if (open == null) {
            throw known.unforeseen(attempt);
        }
        open.add(attempt, use);
        return false;
    }

    private boolean check(Permission permission, String name, Level ofDenial) {
        if (answers != null) {
            AttemptedOperation attempt =
                    new AttemptedOperation(api, listed(permission).operation(), permission.type(), name);
            return answered(answers, attempt, ofDenial == Level.INFO ? Use.NAMED : Use.QUIET);
        } else if (acls == null) {
            return true;
        }
        boolean allowed = acls.decide(principal, host, listed(permission).operation(), permission.type(), name)
                .isAllowed();
        audit(allowed, ofDenial, permission, "LITERAL", name);
        return allowed;
    }

    private Permission listed(Permission permission) {
        if (!ApiPermissions.of(api).has(permission)) {
            throw new IllegalStateException("the row of " + api.apiName() + " in ApiPermissions lacks " + permission);
        }
        return permission;
    }

    private void audit(boolean allowed, Level ofDenial, Permission permission, String patternType, String name) {
        int denial = allowed || ofDenial != Level.INFO ? 0 : denials.incrementAndGet();
        if (denial == MAX_LOGGED_DENIALS + 1) {
            AUDIT.info(
                    "further denials of this {} request of {} from {} have the level DEBUG",
                    api.apiName(),
                    LogSafe.safe(principal),
                    host);
        }
        Level level = allowed || denial > MAX_LOGGED_DENIALS ? Level.DEBUG : ofDenial;
        if (AUDIT.isEnabledForLevel(level)) {
            AUDIT.atLevel(level)
                    .log(
                            "Principal = {} is {} Operation = {} from host = {} on resource = {}:{}:{}"
                                    + " for request = {} with resourceRefCount = 1",
                            LogSafe.safe(principal),
                            allowed ? "Allowed" : "Denied",
                            permission.operation().title(),
                            host,
                            permission.type().title(),
                            patternType,
                            LogSafe.safe(name),
                            api.apiName());
        }
    }
}
