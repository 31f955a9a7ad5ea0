/**
 * Work on logs that an operator orders: searches, audits and repairs, strays, and the recovery of lost metadata. No
 * produce or fetch request depends on it.
 */
@NullMarked
package io.moldau.broker.maintenance;

import org.jspecify.annotations.NullMarked;
