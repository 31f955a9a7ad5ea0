/** The commands that list, show and cancel jobs. */
@NullMarked
package io.moldau.cli.job;

import org.jspecify.annotations.NullMarked;
