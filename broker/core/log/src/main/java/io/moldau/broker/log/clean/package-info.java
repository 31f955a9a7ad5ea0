/**
 * Compaction of one log. A {@code LogCleaning} runs on the partition's loop and does its work in steps in the
 * background: the first pass notes the last offset of each key, the second writes segments without the records that
 * this makes superfluous. The new segments are drafts beside the log, which swaps them in through the {@code
 * CleaningTarget}.
 */
@NullMarked
package io.moldau.broker.log.clean;

import org.jspecify.annotations.NullMarked;
