package io.moldau.protocol.security.acl;

/** One ACL: an entry, and the resources to which it applies. */
public record AclBinding(ResourcePattern pattern, AclEntry entry) {}
