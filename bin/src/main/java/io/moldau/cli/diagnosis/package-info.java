/**
 * Finds out what is wrong with a cluster. {@link io.moldau.cli.diagnosis.FactCollector} collects {@link
 * io.moldau.cli.diagnosis.Facts}, each {@link io.moldau.cli.diagnosis.Check} applies one rule to them, and a
 * {@link io.moldau.cli.diagnosis.Finding} says what is wrong, why that matters and what to do.
 */
@NullMarked
package io.moldau.cli.diagnosis;

import org.jspecify.annotations.NullMarked;
