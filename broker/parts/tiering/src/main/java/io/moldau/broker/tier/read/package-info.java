/**
 * Serves the records that only the bucket has. A {@link io.moldau.broker.tier.read.RemoteReader} finds an offset through
 * the manifest and the segment's index, and reads it from a chunk: a file with some megabytes of verified batches.
 */
@NullMarked
package io.moldau.broker.tier.read;

import org.jspecify.annotations.NullMarked;
