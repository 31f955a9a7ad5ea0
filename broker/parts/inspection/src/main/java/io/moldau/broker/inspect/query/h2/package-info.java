/**
 * The SQL engine: H2, in a child process of the broker. H2 cannot limit the memory of a query, and cannot interrupt its
 * parser or a single function, so only a process with its own heap keeps a query from harming the broker.
 */
@NullMarked
package io.moldau.broker.inspect.query.h2;

import org.jspecify.annotations.NullMarked;
