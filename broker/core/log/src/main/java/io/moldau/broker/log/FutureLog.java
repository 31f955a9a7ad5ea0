package io.moldau.broker.log;

import io.moldau.broker.log.directory.LogDir;

/**
 * The copy of a log that is moving to another log directory, at one moment.
 *
 * @param sizeInBytes of its segments, without their indexes
 * @param offsetLag how many offsets it lacks; an estimate while a part of a segment is copied
 */
public record FutureLog(LogDir dir, long sizeInBytes, long offsetLag) {}
