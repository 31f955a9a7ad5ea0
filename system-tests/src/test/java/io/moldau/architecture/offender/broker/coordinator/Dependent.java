package io.moldau.architecture.offender.broker.coordinator;

/** Has dependencies that the rules forbid. */
abstract class Dependent {
    abstract io.moldau.architecture.offender.broker.network.Marker dependency0();
}
