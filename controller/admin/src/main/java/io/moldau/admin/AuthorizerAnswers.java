package io.moldau.admin;

import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.ResourceType;
import java.util.List;

/**
 * What an authorizer that is a plug-in has decided.
 *
 * @param authorizer the name of its class
 * @param allowed in the order of the questions
 */
public record AuthorizerAnswers(String authorizer, List<Boolean> allowed) {

    /** An operation on one resource. */
    public record Asked(ResourceType type, String name, AclOperation operation) {}
}
