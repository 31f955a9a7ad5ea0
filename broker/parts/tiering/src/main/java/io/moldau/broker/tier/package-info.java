/**
 * Tiered storage: keeps the older records of a partition in a bucket. A {@link io.moldau.broker.tier.TierShard} gives
 * each tiered replica of its loop the {@link io.moldau.broker.tier.Duty duties} that are due, one at a time.
 */
@NullMarked
package io.moldau.broker.tier;

import org.jspecify.annotations.NullMarked;
