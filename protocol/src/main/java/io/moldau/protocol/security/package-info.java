/**
 * What both ends of a secured connection share: principals, and the ports to SASL mechanisms. Nothing here reads a file or
 * opens a connection.
 */
@NullMarked
package io.moldau.protocol.security;

import org.jspecify.annotations.NullMarked;
