/**
 * Clients that use record formats 0 and 1 and the first versions of the APIs. A driver for each client runs the steps
 * of a {@link io.moldau.compat.old.Session} and prints what the client reports. That transcript must equal the one that
 * Apache Kafka 3.9.2 gives.
 */
@NullMarked
package io.moldau.compat.old;

import org.jspecify.annotations.NullMarked;
