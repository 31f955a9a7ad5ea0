/**
 * The disks of a simulated world: {@link io.moldau.broker.log.disk.Disk} over inodes in memory that track which writes
 * are forced. A killed process loses no write, as the page cache outlives it. A crashed machine keeps any prefix of the
 * writes since a file was last forced (the last one may be torn, or replaced by zeros), any subset of the writes
 * through a mapping, and any prefix of a directory's changes since it was last synced. A disk can also fill up, fail
 * operations on chosen files, and rot.
 */
@NullMarked
package io.moldau.sim.disk;

import org.jspecify.annotations.NullMarked;
