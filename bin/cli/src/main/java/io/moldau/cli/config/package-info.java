/**
 * {@code moldau config}: the settings of topics and brokers, where each value comes from, and what a change needs. The
 * texts about keys come from the tables of {@link io.moldau.config.KeyTable}.
 */
@NullMarked
package io.moldau.cli.config;

import org.jspecify.annotations.NullMarked;
