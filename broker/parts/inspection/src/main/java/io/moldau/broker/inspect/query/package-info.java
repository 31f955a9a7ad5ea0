/**
 * SQL over the relations: the queue of queries, what a client may see, and the port of the SQL engine.
 */
@NullMarked
package io.moldau.broker.inspect.query;

import org.jspecify.annotations.NullMarked;
