/**
 * Delivers the records of a partition to the members of share groups (KIP-932): who holds which record, how often it
 * was delivered, and what is done. Runs on the partition's leader, on the partition's loop.
 */
@NullMarked
package io.moldau.broker.share;

import org.jspecify.annotations.NullMarked;
