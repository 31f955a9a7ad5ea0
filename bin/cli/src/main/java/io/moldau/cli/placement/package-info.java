/**
 * {@code moldau partition} and {@code moldau broker drain}: which brokers have the replicas of a partition, and which
 * of them leads. {@link io.moldau.cli.placement.Layout} plans, {@link io.moldau.cli.placement.PlanExecutor} carries a
 * plan out. Nothing is stored: every plan is computed from the cluster as it is, so that an interrupted command can be
 * repeated, by another operator as well.
 */
@NullMarked
package io.moldau.cli.placement;

import org.jspecify.annotations.NullMarked;
