/** Compiles the regular expressions of clients, in RE2's syntax, within bounds on time and memory. */
@NullMarked
package io.moldau.broker.pattern;

import org.jspecify.annotations.NullMarked;
