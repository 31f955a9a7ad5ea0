/**
 * Typed configuration. Each key has one entry, in one of the {@code *.keys} tables beside these classes: its name,
 * type, default, bounds and purpose. {@link io.moldau.config.Settings} applies the users' settings to those defaults
 * and knows the source of each value; {@link io.moldau.config.BrokerConfig}, {@link io.moldau.config.TopicConfig},
 * {@link io.moldau.config.ProducerConfig} and {@link io.moldau.config.ConsumerConfig} are the typed, immutable views
 * that the other modules read. This package uses no files, clocks or logs: it collects all problems and throws them
 * together, and returns warnings to the caller.
 *
 * <p>Every public class here is API: later versions keep it.
 */
@NullMarked
package io.moldau.config;

import org.jspecify.annotations.NullMarked;
