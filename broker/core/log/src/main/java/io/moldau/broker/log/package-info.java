/**
 * Partition logs on disk, in Kafka's files and formats. A {@code Log} belongs to its partition's loop and delegates to
 * four parts: {@code LogState} changes its segments, offsets, epochs and producers, {@code LogDurability} makes it
 * survive a machine crash, {@code LogReader} finds batches, {@code LogCompaction} runs the cleaner. A {@code LogLoader}
 * creates and opens logs for the {@code store}.
 *
 * <p>Bytes are durable only after a flush. Each restart checks what a crash may have left, and no batch is served as
 * part of the checked tail if its checksum fails.
 */
@NullMarked
package io.moldau.broker.log;

import org.jspecify.annotations.NullMarked;
