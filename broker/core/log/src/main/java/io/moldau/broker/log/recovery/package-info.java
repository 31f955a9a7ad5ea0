/**
 * The recovery of a partition directory before its log is used: files of unfinished operations are completed or
 * deleted, and segments that may not be durable are checked batch by batch, up to the first damage.
 */
@NullMarked
package io.moldau.broker.log.recovery;

import org.jspecify.annotations.NullMarked;
