/**
 * The commands that read the cluster as relations.
 */
@NullMarked
package io.moldau.cli.query;

import org.jspecify.annotations.NullMarked;
