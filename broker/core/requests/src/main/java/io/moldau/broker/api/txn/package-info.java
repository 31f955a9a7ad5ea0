/** Handles the requests of transactional producers, and of brokers on their behalf, at their coordinator (KIP-98). */
@NullMarked
package io.moldau.broker.api.txn;

import org.jspecify.annotations.NullMarked;
