/**
 * All logs of a broker. The {@code LogStore} claims the log directories, opens the logs in them, creates and deletes
 * logs, and runs what every log needs from time to time: retention, flushes, checkpoints, compaction.
 */
@NullMarked
package io.moldau.broker.log.store;

import org.jspecify.annotations.NullMarked;
