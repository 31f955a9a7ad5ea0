/**
 * What both ends of a secured connection share: principals, TLS, and the ports to SASL mechanisms. Only the packages
 * below this one read files or open connections.
 */
@NullMarked
package io.moldau.protocol.security;

import org.jspecify.annotations.NullMarked;
