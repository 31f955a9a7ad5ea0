/**
 * The consumer library. One thread of the user's calls a {@link io.moldau.consumer.Consumer}; a loop fetches ahead and
 * keeps the membership in a group alive. Each thread has its packages:
 *
 * <ul>
 *   <li>the user's thread runs this package: it takes events from the loop, revokes and assigns partitions,
 *       decompresses and deserializes records, and waits for results;
 *   <li>the loop runs {@link io.moldau.consumer.fetch} and {@link io.moldau.consumer.group}, or for a share consumer
 *       {@link io.moldau.consumer.share}, which know nothing of this one.
 * </ul>
 *
 * <p>The user's thread posts tasks to the loop; the loop answers with events in a queue, the only object that
 * both threads change. Each partition therefore has
 * two states, the next offset to return and the next offset to fetch. A generation number, which every seek increments,
 * shows which events belong to the current position.
 *
 * <p>Every public class here is API: later versions keep it.
 */
@NullMarked
package io.moldau.consumer;

import org.jspecify.annotations.NullMarked;
