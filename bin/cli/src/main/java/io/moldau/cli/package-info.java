/**
 * The command line. {@link io.moldau.cli.Moldau} looks up the first arguments in a catalogue and builds only the
 * command that they name, because reading the annotations of all commands takes longer than most commands run. Data
 * goes to standard output, messages for people to standard error; an error message says what is wrong and how to fix
 * it.
 */
@NullMarked
package io.moldau.cli;

import org.jspecify.annotations.NullMarked;
