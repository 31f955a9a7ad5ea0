package io.moldau.architecture.offender.broker.replication;

/** Has dependencies that the rules forbid. */
abstract class Dependent {
    abstract io.moldau.architecture.offender.broker.inspect.Marker dependency0();
}
