/**
 * Finds out what is wrong with a cluster. {@link io.moldau.report.health.FactCollector} collects {@link
 * io.moldau.report.health.Facts}, each {@link io.moldau.report.health.Check} applies one rule to them, and a {@link
 * io.moldau.report.health.Finding} says what is wrong, why that matters and what to do.
 */
@NullMarked
package io.moldau.report.health;

import org.jspecify.annotations.NullMarked;
