/**
 * The bucket of a simulated world: {@link io.moldau.broker.tier.bucket.ObjectStore} over objects in memory. A request,
 * its effect and its answer are three events, and a fault can remove or delay each of the last two.
 */
@NullMarked
package io.moldau.sim.bucket;

import org.jspecify.annotations.NullMarked;
