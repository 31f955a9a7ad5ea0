package io.moldau.broker.snapshot;

import io.moldau.broker.log.directory.LogDir;

/**
 * One log directory.
 *
 * @param name as in {@code log.dirs}
 * @param isOnline false from its first failure until the broker restarts
 */
public record LogDirRow(String name, boolean isOnline) {

    static LogDirRow of(LogDir dir) {
        return new LogDirRow(dir.name(), dir.isOnline());
    }
}
