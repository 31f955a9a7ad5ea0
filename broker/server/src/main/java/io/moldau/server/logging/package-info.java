/** The log output of a process: its files, their format, and the levels that an operator sets. */
@NullMarked
package io.moldau.server.logging;

import org.jspecify.annotations.NullMarked;
