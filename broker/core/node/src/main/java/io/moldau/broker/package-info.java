/**
 * A broker as a whole. Each {@code *Graph} builds one part of it and offers that part's handlers, metrics, relations and
 * coordinators; {@link io.moldau.broker.Broker} joins them. The parts use disks, network, clock and metadata store
 * through {@link io.moldau.broker.BrokerPorts}, so that the same broker runs in a process of its own or, many at a time,
 * in one simulated thread.
 */
@NullMarked
package io.moldau.broker;

import org.jspecify.annotations.NullMarked;
