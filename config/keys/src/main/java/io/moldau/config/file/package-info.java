/**
 * Reads the files that hold settings, and resolves the variables in them. The only package of this module that opens
 * files.
 *
 * <p>The package is internal and may change.
 */
@NullMarked
package io.moldau.config.file;

import org.jspecify.annotations.NullMarked;
