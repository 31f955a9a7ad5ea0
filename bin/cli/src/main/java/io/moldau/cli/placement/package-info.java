/**
 * {@code moldau partition} and {@code moldau broker drain}: moves of replicas between brokers and between log
 * directories, and elections.
 */
@NullMarked
package io.moldau.cli.placement;

import org.jspecify.annotations.NullMarked;
