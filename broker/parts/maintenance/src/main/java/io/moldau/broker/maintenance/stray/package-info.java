/**
 * The logs on this broker that no replica uses: finds and describes them, raises an alarm while there are any, and
 * carries out this broker's steps when an operator adopts or discards one.
 */
@NullMarked
package io.moldau.broker.maintenance.stray;

import org.jspecify.annotations.NullMarked;
