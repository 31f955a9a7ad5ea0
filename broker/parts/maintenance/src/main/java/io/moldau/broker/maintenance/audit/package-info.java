/**
 * Finds and repairs damage in sealed segments. Each replica audits itself: {@code SegmentCheck} reads a segment, {@code
 * SegmentComparison} asks other replicas for their checksums of the same offsets, and {@code Repair} writes the segment
 * again. {@code Auditor} decides when that happens. The log's {@code Quarantine} holds readers back meanwhile.
 */
@NullMarked
package io.moldau.broker.maintenance.audit;

import org.jspecify.annotations.NullMarked;
