/**
 * {@code moldau perf}: measures throughput and latency with Moldau's own clients. With a given rate each record has an
 * intended time, and its latency counts from then: a broker that stalls delays all records that were due meanwhile, not
 * only the one that waits for it.
 */
@NullMarked
package io.moldau.cli.perf;

import org.jspecify.annotations.NullMarked;
