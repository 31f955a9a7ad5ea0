package io.moldau.broker.maintenance.audit;

import io.moldau.broker.log.segment.OffsetRange;

/**
 * A part of a segment that a repair replaces.
 *
 * @param offsets that belong there; empty for bytes that belong nowhere
 * @param position where the part begins in the file
 * @param endPosition exclusive; the valid batches continue there
 * @param problem what is wrong, as a clause in lower case
 */
record Defect(OffsetRange offsets, int position, int endPosition, String problem) {
    /** This defect, a later one, and everything between them. */
    Defect span(Defect later) {
        return new Defect(offsets.span(later.offsets), position, later.endPosition, problem);
    }
}
