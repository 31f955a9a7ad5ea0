/**
 * A simulation of the quorum alone: the store, the engine and the storage of production, without the rest of a broker,
 * so that thousands of seeds take minutes. Raft's safety properties are checked after every event, progress and
 * linearizability at the end of a run.
 */
@NullMarked
package io.moldau.sim.quorum;

import org.jspecify.annotations.NullMarked;
