/**
 * {@code moldau preflight}: says whether a broker can be replaced by Moldau, or given back to Kafka. It reads the
 * broker's file and disks, the cluster and ZooKeeper, and writes to none of them. Where a broker's start validates
 * something, the checks call that validation.
 */
@NullMarked
package io.moldau.cli.preflight;

import org.jspecify.annotations.NullMarked;
