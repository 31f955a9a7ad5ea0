/**
 * The consensus port on MicroRaft, which no other package imports. Time, randomness, disk and network are ours, and so
 * is the thread. Some classes use MicroRaft's internal state, so a new version needs a review and a run of the
 * simulation.
 */
@NullMarked
package io.moldau.controller.store.raft.microraft;

import org.jspecify.annotations.NullMarked;
