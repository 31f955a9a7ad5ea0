package io.moldau.report.records;

import org.jspecify.annotations.Nullable;

/** One header of a record. */
@SuppressWarnings("ArrayRecordComponent") // only passed on, never compared
public record Header(String key, byte @Nullable [] value) {}
