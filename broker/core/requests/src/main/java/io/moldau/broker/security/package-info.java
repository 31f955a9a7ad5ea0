/** Who may do what: the ACLs in force, and the credentials that the cluster stores. */
@NullMarked
package io.moldau.broker.security;

import org.jspecify.annotations.NullMarked;
