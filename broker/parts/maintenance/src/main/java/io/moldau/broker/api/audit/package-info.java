/**
 * The handlers of Moldau's own APIs for audits: two for operators, and one with which replicas read each other.
 */
@NullMarked
package io.moldau.broker.api.audit;

import org.jspecify.annotations.NullMarked;
