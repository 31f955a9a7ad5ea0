/**
 * A simulated ZooKeeper. {@link io.moldau.sim.store.SimZooKeeper} is the ensemble: one tree, the sessions, and the
 * links to the machines; {@link io.moldau.sim.store.SimStore} is the client of one process. The connections between
 * them keep the order of messages, delay them, and can break with requests and responses in flight. The client has the
 * difficult cases of ZooKeeper with Curator: a request made without a connection may still take effect seconds later,
 * and a client may report its session as lost before the ensemble expires it.
 */
@NullMarked
package io.moldau.sim.store;

import org.jspecify.annotations.NullMarked;
