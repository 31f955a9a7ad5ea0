package io.moldau.broker.security.acl;

import io.moldau.broker.security.acl.AuthorizerPort.Caller;
import io.moldau.protocol.message.CreateAclsRequest;
import io.moldau.protocol.message.CreateAclsResponse;
import io.moldau.protocol.message.DeleteAclsRequest;
import io.moldau.protocol.message.DeleteAclsResponse;
import io.moldau.protocol.message.DescribeAclsRequest;
import io.moldau.protocol.message.DescribeAclsResponse;

/**
 * The ACLs of an authorizer that is a plug-in. Several threads call it at once. Each method blocks, and throws an {@link
 * io.moldau.protocol.api.ApiException} with the error for the client if the whole request fails.
 */
public interface AclAdminPort {

    /** Lists the ACLs that a filter selects. */
    DescribeAclsResponse describe(DescribeAclsRequest request);

    /** Adds ACLs, and waits for the result of each. */
    CreateAclsResponse create(Caller caller, CreateAclsRequest request);

    /** Deletes ACLs, and waits for the result of each filter. */
    DeleteAclsResponse delete(Caller caller, DeleteAclsRequest request);
}
