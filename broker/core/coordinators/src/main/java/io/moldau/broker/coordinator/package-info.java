/**
 * Coordinators: replicated state machines, each of which keeps its state in the records of one partition. There are two
 * kinds: group coordinators and transaction coordinators. The broker that leads a partition runs its coordinator, on
 * the partition's loop. The coordinator first appends an operation's records to the log, then applies them to its
 * state, and replies when every in-sync replica has them. Leader and followers alike write checkpoints of the state at
 * some offset, so that a new leader replays only the records after its latest checkpoint, however long the history.
 */
@NullMarked
package io.moldau.broker.coordinator;

import org.jspecify.annotations.NullMarked;
