package io.moldau.http.history;

import java.util.Map;

/**
 * The cluster at one moment.
 *
 * @param values NaN for what is unknown; in the order in which new series get room
 * @param hasAllGroups false if a coordinator is missing, so that there may be further series of lag
 */
record Sample(long timeMs, Map<Series, Double> values, boolean hasAllGroups) {}
