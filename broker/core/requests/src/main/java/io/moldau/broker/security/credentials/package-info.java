/**
 * The credentials that the cluster itself stores, in Kafka's nodes: SCRAM credentials of users (KIP-84, KIP-554) and
 * delegation tokens (KIP-48). Any broker changes them in the store, which notifies the others.
 */
@NullMarked
package io.moldau.broker.security.credentials;

import org.jspecify.annotations.NullMarked;
