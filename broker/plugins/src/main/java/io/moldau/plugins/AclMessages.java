package io.moldau.plugins;

import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.CreateAclsRequest;
import io.moldau.protocol.message.CreateAclsRequest.AclCreation;
import io.moldau.protocol.message.CreateAclsResponse;
import io.moldau.protocol.message.CreateAclsResponse.AclCreationResult;
import io.moldau.protocol.message.DeleteAclsRequest;
import io.moldau.protocol.message.DeleteAclsResponse;
import io.moldau.protocol.message.DeleteAclsResponse.DeleteAclsFilterResult;
import io.moldau.protocol.message.DeleteAclsResponse.DeleteAclsMatchingAcl;
import io.moldau.protocol.message.DescribeAclsRequest;
import io.moldau.protocol.message.DescribeAclsResponse;
import io.moldau.protocol.message.DescribeAclsResponse.AclDescription;
import io.moldau.protocol.message.DescribeAclsResponse.DescribeAclsResource;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.jspecify.annotations.Nullable;

/** Translates between the messages about ACLs and the objects of Kafka's authorizers. */
final class AclMessages {

    /** Frees the thread of a change that never ends, long after its client has had an error. */
    private static final int PATIENCE_MINUTES = 10;

    private AclMessages() {}

    static AclBindingFilter filter(DescribeAclsRequest request) {
        return filter(
                request.resourceTypeFilter(),
                request.resourceNameFilter(),
                request.patternTypeFilter(),
                request.principalFilter(),
                request.hostFilter(),
                request.operation(),
                request.permissionType());
    }

    static List<AclBindingFilter> filters(DeleteAclsRequest request) {
        return request.filters().stream()
                .map(each -> filter(
                        each.resourceTypeFilter(),
                        each.resourceNameFilter(),
                        each.patternTypeFilter(),
                        each.principalFilter(),
                        each.hostFilter(),
                        each.operation(),
                        each.permissionType()))
                .toList();
    }

    private static AclBindingFilter filter(
            byte type,
            @Nullable String name,
            byte patternType,
            @Nullable String principal,
            @Nullable String host,
            byte operation,
            byte permission) {
        AclBindingFilter filter = new AclBindingFilter(
                new ResourcePatternFilter(ResourceType.fromCode(type), name, PatternType.fromCode(patternType)),
                new AccessControlEntryFilter(
                        principal, host, AclOperation.fromCode(operation), AclPermissionType.fromCode(permission)));
        if (filter.isUnknown()) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "an ACL or a filter has an unknown code");
        }
        return filter;
    }

    static DescribeAclsResponse described(Iterable<AclBinding> acls) {
        Map<ResourcePattern, Set<AclDescription>> patterns = new LinkedHashMap<>();
        for (AclBinding acl : acls) {
            AccessControlEntry entry = acl.entry();
            patterns.computeIfAbsent(acl.pattern(), pattern -> new LinkedHashSet<>())
                    .add(new AclDescription(
                            entry.principal(),
                            entry.host(),
                            entry.operation().code(),
                            entry.permissionType().code()));
        }
        List<DescribeAclsResource> resources = new ArrayList<>();
        patterns.forEach((pattern, entries) -> resources.add(new DescribeAclsResource(
                pattern.resourceType().code(),
                pattern.name(),
                pattern.patternType().code(),
                List.copyOf(entries))));
        return DescribeAclsResponse.builder().resources(resources).build();
    }

    /** Passes the ACLs whose resources can exist to {@code authorizer}, and refuses each of the others. */
    static CreateAclsResponse create(
            CreateAclsRequest request,
            Function<List<AclBinding>, List<? extends CompletionStage<AclCreateResult>>> authorizer)
            throws ExecutionException, InterruptedException, TimeoutException {
        List<AclBinding> acls =
                request.creations().stream().map(AclMessages::binding).toList();
        Iterator<? extends CompletionStage<AclCreateResult>> created = authorizer
                .apply(acls.stream().filter(AclMessages::hasValidName).toList())
                .iterator();
        List<AclCreationResult> results = new ArrayList<>();
        for (AclBinding acl : acls) {
            if (hasValidName(acl)) {
                ApiError error = error(await(created.next()).exception());
                results.add(new AclCreationResult(error.error().code(), error.message()));
            } else {
                results.add(new AclCreationResult(
                        ErrorCode.INVALID_REQUEST.code(),
                        "a resource has a name, and that of the cluster is " + Resource.CLUSTER_NAME));
            }
        }
        return CreateAclsResponse.builder().results(results).build();
    }

    private static AclBinding binding(AclCreation acl) {
        AclBindingFilter parts = filter(
                acl.resourceType(),
                acl.resourceName(),
                acl.resourcePatternType(),
                acl.principal(),
                acl.host(),
                acl.operation(),
                acl.permissionType());
        if (!parts.matchesAtMostOne()) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "only a filter can have ANY or MATCH");
        }
        ResourcePatternFilter pattern = parts.patternFilter();
        AccessControlEntryFilter entry = parts.entryFilter();
        return new AclBinding(
                new ResourcePattern(pattern.resourceType(), pattern.name(), pattern.patternType()),
                new AccessControlEntry(entry.principal(), entry.host(), entry.operation(), entry.permissionType()));
    }

    private static boolean hasValidName(AclBinding acl) {
        String name = acl.pattern().name();
        return acl.pattern().resourceType() == ResourceType.CLUSTER
                ? name.equals(Resource.CLUSTER_NAME)
                : !name.isEmpty();
    }

    static DeleteAclsResponse deleted(List<? extends CompletionStage<AclDeleteResult>> deletions)
            throws ExecutionException, InterruptedException, TimeoutException {
        List<DeleteAclsFilterResult> results = new ArrayList<>();
        for (CompletionStage<AclDeleteResult> deletion : deletions) {
            AclDeleteResult result = await(deletion);
            ApiError error = error(result.exception());
            results.add(new DeleteAclsFilterResult(
                    error.error().code(),
                    error.message(),
                    result.aclBindingDeleteResults().stream()
                            .map(each -> matching(each.aclBinding(), error(each.exception())))
                            .toList()));
        }
        return DeleteAclsResponse.builder().filterResults(results).build();
    }

    private static DeleteAclsMatchingAcl matching(AclBinding acl, ApiError error) {
        return new DeleteAclsMatchingAcl(
                error.error().code(),
                error.message(),
                acl.pattern().resourceType().code(),
                acl.pattern().name(),
                acl.pattern().patternType().code(),
                acl.entry().principal(),
                acl.entry().host(),
                acl.entry().operation().code(),
                acl.entry().permissionType().code());
    }

    private static ApiError error(Optional<? extends Throwable> failure) {
        return failure.map(ApiError::fromThrowable).orElse(ApiError.NONE);
    }

    private static <T> T await(CompletionStage<T> stage)
            throws ExecutionException, InterruptedException, TimeoutException {
        return stage.toCompletableFuture().get(PATIENCE_MINUTES, TimeUnit.MINUTES);
    }
}
