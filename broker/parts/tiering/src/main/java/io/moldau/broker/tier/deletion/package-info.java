/** Deletes the directories of deleted topics in the bucket. */
@NullMarked
package io.moldau.broker.tier.deletion;

import org.jspecify.annotations.NullMarked;
