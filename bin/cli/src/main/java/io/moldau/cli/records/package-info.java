/**
 * {@code moldau produce} and {@code moldau consume}: records from standard input to a topic and from a topic to
 * standard output, for use in pipes. Both use small interfaces in front of the client libraries, so that their output
 * can be tested without a broker.
 */
@NullMarked
package io.moldau.cli.records;

import org.jspecify.annotations.NullMarked;
