/**
 * The APIs of security and quotas: ACLs, SCRAM credentials, delegation tokens and client quotas.
 */
@NullMarked
package io.moldau.broker.api.security;

import org.jspecify.annotations.NullMarked;
