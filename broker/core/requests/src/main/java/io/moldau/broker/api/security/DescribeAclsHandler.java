package io.moldau.broker.api.security;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.AclFeed;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.DescribeAclsRequest;
import io.moldau.protocol.message.DescribeAclsResponse;
import io.moldau.protocol.message.DescribeAclsResponse.AclDescription;
import io.moldau.protocol.message.DescribeAclsResponse.DescribeAclsResource;
import io.moldau.protocol.security.acl.AclBinding;
import io.moldau.protocol.security.acl.AclConstant;
import io.moldau.protocol.security.acl.AclEntry;
import io.moldau.protocol.security.acl.AclFilter;
import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.PatternType;
import io.moldau.protocol.security.acl.PermissionType;
import io.moldau.protocol.security.acl.ResourcePattern;
import io.moldau.protocol.security.acl.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Lists the ACLs in force on this broker that a filter selects (KIP-140). */
public final class DescribeAclsHandler implements ApiHandler<DescribeAclsRequest> {

    private final @Nullable AclFeed acls;

    /** @param acls null on a broker without an authorizer, which answers SECURITY_DISABLED */
    public DescribeAclsHandler(@Nullable AclFeed acls) {
        this.acls = acls;
    }

    @Override
    public void handle(Request request, DescribeAclsRequest message) {
        AclFeed feed = acls;
        if (feed == null) {
            throw new ApiException(ErrorCode.SECURITY_DISABLED);
        }
        AclFilter filter = new AclFilter(
                AclConstant.of(ResourceType.class, message.resourceTypeFilter()),
                message.resourceNameFilter(),
                AclConstant.of(PatternType.class, message.patternTypeFilter()),
                message.principalFilter(),
                message.hostFilter(),
                AclConstant.of(AclOperation.class, message.operation()),
                AclConstant.of(PermissionType.class, message.permissionType()));
        Map<ResourcePattern, List<AclDescription>> patterns = new TreeMap<>();
        for (AclBinding acl : feed.image().list(filter)) {
            AclEntry entry = acl.entry();
            patterns.computeIfAbsent(acl.pattern(), pattern -> new ArrayList<>())
                    .add(new AclDescription(
                            entry.principal(),
                            entry.host(),
                            entry.operation().code(),
                            entry.permission().code()));
        }
        List<DescribeAclsResource> resources = new ArrayList<>();
        patterns.forEach((pattern, entries) -> resources.add(new DescribeAclsResource(
                pattern.type().code(), pattern.name(), pattern.patternType().code(), entries)));
        request.respond(DescribeAclsResponse.builder().resources(resources).build());
    }
}
