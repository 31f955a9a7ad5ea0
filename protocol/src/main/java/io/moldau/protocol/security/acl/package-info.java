/** ACLs and filters of ACLs as values, with their codes in the protocol and their names in ZooKeeper (KIP-140). */
@NullMarked
package io.moldau.protocol.security.acl;

import org.jspecify.annotations.NullMarked;
