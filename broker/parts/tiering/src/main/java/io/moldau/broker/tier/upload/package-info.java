/**
 * The duties that move a partition's records into the bucket and remove them again: the leader's claim on the manifest,
 * uploads, retention in both tiers, and the collection of orphans.
 */
@NullMarked
package io.moldau.broker.tier.upload;

import org.jspecify.annotations.NullMarked;
