/** What the commands share: the terminal, the options that name a cluster, and a command's failure. */
@NullMarked
package io.moldau.cli.common;

import org.jspecify.annotations.NullMarked;
