/**
 * The loop's part of a share consumer (KIP-932): the membership, and one share session with each leader. The user's
 * thread posts tasks to {@link io.moldau.consumer.share.ShareFetcher}, which answers with events.
 */
@NullMarked
package io.moldau.consumer.share;

import org.jspecify.annotations.NullMarked;
