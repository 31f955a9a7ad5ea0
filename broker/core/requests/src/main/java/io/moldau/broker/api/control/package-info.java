/**
 * The inter-broker APIs of the control plane: the controller's requests to each broker (LeaderAndIsr, UpdateMetadata,
 * StopReplica), and the brokers' requests to the controller (AlterPartition, AllocateProducerIds, ControlledShutdown).
 * Messages and rules are those of Kafka's ZooKeeper mode, so that the peer may be a Kafka broker.
 */
@NullMarked
package io.moldau.broker.api.control;

import org.jspecify.annotations.NullMarked;
