package io.moldau.broker.api.security;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.AclFeed;
import io.moldau.controller.store.AclNode;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.CreateAclsRequest;
import io.moldau.protocol.message.CreateAclsResponse;
import io.moldau.protocol.message.CreateAclsResponse.AclCreationResult;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.acl.AclBinding;
import io.moldau.protocol.security.acl.AclEntry;
import io.moldau.protocol.security.acl.ResourcePattern;
import io.moldau.protocol.security.acl.ResourceType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Adds ACLs, on any broker (KIP-140). Each has its own result; adding one that exists succeeds. */
public final class CreateAclsHandler implements ApiHandler<CreateAclsRequest> {

    private final @Nullable AclFeed acls;
    private final Loop storeLoop;

    /** @param acls null on a broker without an authorizer, which answers SECURITY_DISABLED */
    public CreateAclsHandler(@Nullable AclFeed acls, Loop storeLoop) {
        this.acls = acls;
        this.storeLoop = storeLoop;
    }

    @Override
    public void handle(Request request, CreateAclsRequest message) {
        AclFeed feed = acls;
        if (feed == null) {
            throw new ApiException(ErrorCode.SECURITY_DISABLED);
        }

        List<AclBinding> requested = message.creations().stream()
                .map(each -> new AclBinding(
                        ResourcePattern.of(each.resourceType(), each.resourceName(), each.resourcePatternType()),
                        AclEntry.of(each.principal(), each.host(), each.operation(), each.permissionType())))
                .toList();
        Map<ResourcePattern, List<AclEntry>> valid = new LinkedHashMap<>();
        for (AclBinding acl : requested) {
            if (problem(acl).isEmpty()) {
                valid.computeIfAbsent(acl.pattern(), pattern -> new ArrayList<>())
                        .add(acl.entry());
            }
        }
        request.on(storeLoop)
                .run(() -> feed.update(
                        valid.keySet(),
                        (pattern, entries) -> {
                            if (request.isAwaited()) {
                                entries.addAll(valid.getOrDefault(pattern, List.of()));
                            }
                        },
                        errors -> request.respond(response(requested, errors))));
        request.parked();
    }

    private static Optional<String> problem(AclBinding acl) {
        ResourcePattern pattern = acl.pattern();
        if (pattern.type() == ResourceType.ANY || !pattern.patternType().isSpecific()) {
            return Optional.of("an ACL has one resource type, and is literal or prefixed");
        } else if (pattern.type() == ResourceType.CLUSTER && !pattern.name().equals(ResourcePattern.CLUSTER_NAME)) {
            return Optional.of("ACLs call the cluster " + ResourcePattern.CLUSTER_NAME);
        } else if (!AclNode.isStorable(pattern)) {
            return Optional.of("a resource name must be valid in the metadata store: not empty, '.' or '..',"
                    + " and without slashes, control characters or emoji");
        }
        return acl.entry().problem();
    }

    private static CreateAclsResponse response(List<AclBinding> requested, Map<ResourcePattern, ApiException> errors) {
        List<AclCreationResult> results = new ArrayList<>();
        for (AclBinding acl : requested) {
            results.add(result(problem(acl)
                    .map(problem -> new ApiException(ErrorCode.INVALID_REQUEST, problem))
                    .orElse(errors.get(acl.pattern()))));
        }
        return CreateAclsResponse.builder().results(results).build();
    }

    private static AclCreationResult result(@Nullable ApiException error) {
        return error == null
                ? AclCreationResult.builder().build()
                : new AclCreationResult(error.error().code(), error.getMessage());
    }

    @Override
    public ApiMessage failure(CreateAclsRequest message, ApiException error) {
        return CreateAclsResponse.builder()
                .results(Collections.nCopies(message.creations().size(), result(error)))
                .build();
    }
}
