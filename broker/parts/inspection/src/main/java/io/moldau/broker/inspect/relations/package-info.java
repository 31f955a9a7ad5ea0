/**
 * The state of the cluster as relations: their catalog, and how one broker gathers the rows of all.
 * Owners of state register sources in the catalog. Nothing runs until a reader asks.
 */
@NullMarked
package io.moldau.broker.inspect.relations;

import org.jspecify.annotations.NullMarked;
