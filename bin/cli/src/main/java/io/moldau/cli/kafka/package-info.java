/**
 * Apache's command-line tools under their own names, for scripts: current and deprecated flags, and the lines that
 * scripts read. A command rejects an option that it does not support.
 */
@NullMarked
package io.moldau.cli.kafka;

import org.jspecify.annotations.NullMarked;
