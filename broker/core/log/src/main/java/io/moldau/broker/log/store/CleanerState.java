package io.moldau.broker.log.store;

import io.moldau.broker.log.clean.CleaningResult;

/**
 * What the cleaner did last.
 *
 * @param roundMs when the last round began, in milliseconds of the broker's monotonic clock
 * @param maxDirtyPercent the highest dirty ratio of any log in that round, in percent
 * @param cleaned the result of the last round that cleaned anything
 */
public record CleanerState(long roundMs, int maxDirtyPercent, CleaningResult cleaned) {}
