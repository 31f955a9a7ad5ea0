/**
 * Both ends of Kafka's SASL mechanisms, configured by Kafka's settings and JAAS. {@link SaslMechanisms} is the entry
 * point. An adapter: it draws random numbers, reads files, and connects to identity providers.
 */
@NullMarked
package io.moldau.protocol.security.sasl;

import org.jspecify.annotations.NullMarked;
