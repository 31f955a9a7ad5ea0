/**
 * The segments of a partition's log: a file of record batches each, with its indexes, the cursor that walks the
 * headers, and the slices for readers. A slice keeps the file open until it is closed, also after the segment was
 * deleted.
 */
@NullMarked
package io.moldau.broker.log.segment;

import org.jspecify.annotations.NullMarked;
