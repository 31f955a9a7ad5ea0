/**
 * Brings back what only the bucket has: the records of a leader that has lost its disk, and the topics of a cluster that
 * has lost its metadata as well. Keeps the descriptions in the bucket that the latter needs.
 */
@NullMarked
package io.moldau.broker.tier.restore;

import org.jspecify.annotations.NullMarked;
