/**
 * The state of the cluster as relations: their definitions, their rows, and how one broker gathers the rows of all.
 * Owners of state register sources in the catalog. Nothing runs until a reader asks.
 */
@NullMarked
package io.moldau.broker.relations;

import org.jspecify.annotations.NullMarked;
