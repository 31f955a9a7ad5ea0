/** The commands that show, raise and lower the levels of features. */
@NullMarked
package io.moldau.cli.feature;

import org.jspecify.annotations.NullMarked;
