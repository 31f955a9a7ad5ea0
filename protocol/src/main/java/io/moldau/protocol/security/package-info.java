/**
 * What both ends of a secured connection share: principals, TLS, and the ports to SASL mechanisms. Only the packages
 * below this one read files or open connections.
 *
 * <p>API of the client libraries: {@code DelegationToken}, {@code Principal}, {@code ScramCredential}, {@code ScramMechanism}.
 * The other classes are internal and may change.
 */
@NullMarked
package io.moldau.protocol.security;

import org.jspecify.annotations.NullMarked;
