/**
 * Benchmarks that are started by hand and are not part of a test run: they print their results and assert nothing.
 * Kafka and Moldau get the same load from the same client, so that differences come from the broker.
 */
@NullMarked
package io.moldau.bench;

import org.jspecify.annotations.NullMarked;
