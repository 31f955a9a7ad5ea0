/**
 * Which brokers have the replicas of a partition, and which of them leads. {@link io.moldau.report.placement.Layout}
 * plans, {@link io.moldau.report.placement.PlanExecutor} carries a plan out. Nothing is stored: every plan is computed
 * from the cluster as it is, so that an interrupted move can be taken up again, by another operator as well.
 */
@NullMarked
package io.moldau.report.placement;

import org.jspecify.annotations.NullMarked;
