/** {@code moldau remote}: shows what the bucket of tiered storage has, and restores it. */
@NullMarked
package io.moldau.cli.remote;

import org.jspecify.annotations.NullMarked;
