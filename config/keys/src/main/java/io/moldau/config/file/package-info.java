/**
 * Reads the text files that people save, and resolves the variables in settings. The only package of this module
 * that opens files.
 *
 * <p>The package is internal and may change.
 */
@NullMarked
package io.moldau.config.file;

import org.jspecify.annotations.NullMarked;
