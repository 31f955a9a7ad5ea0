/**
 * {@code moldau rules} and {@code moldau invariants}.
 */
@NullMarked
package io.moldau.cli.rules;

import org.jspecify.annotations.NullMarked;
