/**
 * The row of a relation. It belongs to {@code io.moldau.protocol.relations}, and has this name because programs that
 * use the admin client refer to it.
 */
@NullMarked
package io.moldau.broker.relations;

import org.jspecify.annotations.NullMarked;
