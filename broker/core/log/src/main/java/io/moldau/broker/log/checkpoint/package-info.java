/**
 * The small files beside the logs: offset and epoch checkpoints, the owner of a directory, the topic id of a partition,
 * the marker of a clean shutdown. Each is replaced as a whole: written to a temporary file, forced, renamed. A damaged
 * file is reported as such, so that its reader can do without it.
 */
@NullMarked
package io.moldau.broker.log.checkpoint;

import org.jspecify.annotations.NullMarked;
