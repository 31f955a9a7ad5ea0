/**
 * The port between the logs and the file system: one {@link io.moldau.broker.log.disk.Disk} per log directory, files
 * that are read and written at positions, and small tables of fixed-size fields for the indexes. Production uses {@code
 * log.file}; tests run the same code on a disk in memory that can fill up, fail, and lose what was not forced.
 */
@NullMarked
package io.moldau.broker.log.disk;

import org.jspecify.annotations.NullMarked;
