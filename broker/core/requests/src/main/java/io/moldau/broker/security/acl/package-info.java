/**
 * Authorisation by Kafka's ACLs. {@code ApiPermissions} says what each API needs, {@code AclImage} decides, and
 * {@code Access} applies both to one request and writes the audit log. {@code AclFeed} keeps the image up to date with
 * ZooKeeper, and {@code AclUpdate} changes the ACLs there.
 */
@NullMarked
package io.moldau.broker.security.acl;

import org.jspecify.annotations.NullMarked;
