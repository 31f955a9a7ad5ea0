/** Adapters: the threads and deadlines of an object store that blocks, and the store behind a {@code file://} address. */
@NullMarked
package io.moldau.broker.tier.store;

import org.jspecify.annotations.NullMarked;
