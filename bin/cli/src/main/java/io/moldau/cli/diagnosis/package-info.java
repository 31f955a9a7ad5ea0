/**
 * {@code moldau cluster health} and {@code moldau doctor}: print the findings of {@link io.moldau.report.health}, for
 * which the doctor also reads this machine and ZooKeeper.
 */
@NullMarked
package io.moldau.cli.diagnosis;

import org.jspecify.annotations.NullMarked;
